package kontiki.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.base.time.MonotonicClock;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the UID of each pod's namespace with its logs. It gets the namespace and then the pod. A
 * namespace outlives its pods, so if the pod still exists, the namespace was the pod's own and not
 * a later one with the same name. Used by one thread.
 */
public final class NamespaceUidResolver {
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(250);
  private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceUidResolver.class);

  private final ContainerLogStore store;
  private final ApiClient client;
  private final Supplier<List<Pod>> activePods;
  private final InstantSource clock;
  private final Map<String, Retry> retries = new HashMap<>();

  private record Retry(Instant time, Duration delay) {}

  public NamespaceUidResolver(
      ContainerLogStore store,
      ApiClient client,
      Supplier<List<Pod>> activePods,
      InstantSource clock) {
    this.activePods = activePods;
    this.store = store;
    this.client = client;
    this.clock = MonotonicClock.of(clock);
  }

  /** Resolves the pods that are due, then waits for a new pod or the next retry. */
  public Duration sync() throws InterruptedException {
    resolveDuePods();
    Duration wait =
        retries.values().stream()
            .map(Retry::delay)
            .min(Duration::compareTo)
            .orElse(MAX_RETRY_DELAY);
    if (store.podsWithoutNamespaceUid().tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS)) {
      store.podsWithoutNamespaceUid().drainPermits();
    }
    return Duration.ZERO;
  }

  void resolveDuePods() {
    List<PodLogMetadata> unresolved =
        store.pods().stream()
            .filter(pod -> pod.metadata().namespaceUid().isEmpty() && pod.hasLiveLogs())
            .map(PodLogFiles::metadata)
            .toList();
    retries.keySet().retainAll(unresolved.stream().map(PodLogMetadata::uid).toList());
    unresolved.stream()
        .filter(this::claimAttempt)
        .collect(Collectors.groupingBy(PodLogMetadata::namespace))
        .forEach(this::resolve);
  }

  /** Returns whether an attempt is due, and if so schedules the one after it. */
  private boolean claimAttempt(PodLogMetadata pod) {
    Retry last = retries.get(pod.uid());
    Instant now = clock.instant();
    if (last != null && now.isBefore(last.time())) {
      return false;
    }
    Duration doubled = last == null ? MIN_RETRY_DELAY : last.delay().multipliedBy(2);
    Duration delay = doubled.compareTo(MAX_RETRY_DELAY) < 0 ? doubled : MAX_RETRY_DELAY;
    retries.put(pod.uid(), new Retry(now.plus(delay), delay));
    return true;
  }

  private void resolve(String namespace, List<PodLogMetadata> pods) {
    try {
      String namespaceUid = client.resource(Namespace.class).get(namespace).getMetadata().getUid();
      for (PodLogMetadata pod : pods) {
        Optional<Pod> current = client.resource(Pod.class).inNamespace(namespace).find(pod.name());
        if (current.isPresent() && isSameOrMirror(pod.uid(), current.get().getMetadata())) {
          store.setNamespaceUid(pod.uid(), namespaceUid);
        }
      }
    } catch (ApiException | IOException failure) {
      LOG.debug("namespace={} event=namespace-uid-unknown error={}", namespace, failure.toString());
    }
  }

  /** Any user can set the mirror annotation, so it counts only for a static pod of this node. */
  private boolean isSameOrMirror(String uid, ObjectMeta current) {
    String mirrored = current.getAnnotations().get(StaticMirrorCriticalPods.MIRROR_ANNOTATION);
    return uid.equals(current.getUid())
        || (uid.equals(mirrored)
            && activePods.get().stream()
                .filter(StaticMirrorCriticalPods::isStatic)
                .anyMatch(pod -> uid.equals(pod.getMetadata().getUid())));
  }
}
