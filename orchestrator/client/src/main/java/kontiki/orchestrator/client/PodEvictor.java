package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.Poller;

/**
 * Evicts the pods of nodes that are being drained, and waits until they are gone. Not thread-safe.
 */
public final class PodEvictor {
  /** How often to retry an eviction, and to check whether the pods are gone. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final int TOO_MANY_REQUESTS = 429;

  /** Receives the progress. Each method is called at most once for a pod. */
  public interface Listener {
    void evicting(Pod pod);

    /** The eviction will be retried, usually because of a PodDisruptionBudget. */
    void blocked(Pod pod, String reason);

    void gone(Pod pod);
  }

  /**
   * How to remove the pods.
   *
   * @param gracePeriodSeconds negative for each pod's own
   * @param deletes whether to delete the pods instead, which ignores PodDisruptionBudgets
   */
  public record Settings(int gracePeriodSeconds, boolean deletes, boolean dryRun) {
    public static final Settings DEFAULT = new Settings(-1, false, false);
  }

  private final ApiClient api;
  private final Settings settings;
  private final Listener listener;
  private final Set<String> accepted = new HashSet<>();
  private final Set<String> blocked = new HashSet<>();

  public PodEvictor(ApiClient api, Settings settings, Listener listener) {
    this.api = api;
    this.settings = settings;
    this.listener = listener;
  }

  /** Lists the pods of a node in all namespaces. */
  public static List<Pod> podsOn(ApiClient api, String node) {
    return api.resource(Pod.class).listAll(ListOptions.fields("spec.nodeName=" + node)).items();
  }

  /** Returns {@code NAMESPACE/NAME}. */
  public static String name(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }

  /** Returns whether the pod has succeeded or failed, so that deleting it stops nothing. */
  public static boolean isFinished(Pod pod) {
    return pod.getStatus() != null
        && Stream.of("Succeeded", "Failed")
            .anyMatch(phase -> phase.equals(pod.getStatus().getPhase()));
  }

  /**
   * Evicts pods until none is left, and returns those that are left at the timeout.
   *
   * @param remaining lists the pods that still have to go
   * @throws ApiException if an eviction fails for good; the other pods have been tried by then
   */
  public List<Pod> evictAll(Supplier<List<Pod>> remaining, Duration timeout)
      throws InterruptedException {
    Poller poller = new Poller(timeout, POLL_INTERVAL);
    Map<String, Pod> pending = new LinkedHashMap<>();
    while (true) {
      List<Pod> pods = remaining.get();
      Set<String> present = pods.stream().map(PodEvictor::uid).collect(Collectors.toSet());
      pending.values().stream().filter(pod -> !present.contains(uid(pod))).forEach(listener::gone);
      pending.keySet().retainAll(present);
      int acceptedBefore = accepted.size();
      List<ApiException> failures = new ArrayList<>();
      for (Pod pod : pods) {
        if (pending.putIfAbsent(uid(pod), pod) == null) {
          listener.evicting(pod);
        }
        if (!accepted.contains(uid(pod))) {
          tryToEvict(pod).ifPresent(failures::add);
        }
      }
      if (!failures.isEmpty()) {
        throw failures.getFirst();
      }
      if (pods.isEmpty() || (settings.dryRun() && accepted.containsAll(present))) {
        return List.of();
      }
      if (accepted.size() == acceptedBefore && !poller.pause()) {
        return pods;
      }
    }
  }

  /** Returns the error if a retry would not help. */
  private Optional<ApiException> tryToEvict(Pod pod) {
    try {
      evictOnce(api, pod, settings);
      accepted.add(uid(pod));
    } catch (ApiException refused) {
      if (refused.code() == TOO_MANY_REQUESTS || refused.isNamespaceTerminating()) {
        if (blocked.add(uid(pod))) {
          listener.blocked(pod, String.valueOf(refused.getMessage()));
        }
      } else if (!refused.isNotFound() && !refused.isConflict()) {
        return Optional.of(
            new ApiException(
                refused.code(),
                refused.reason(),
                "cannot evict pod " + name(pod) + ": " + refused.getMessage()));
      }
    }
    return Optional.empty();
  }

  /**
   * Sends one request to evict a pod.
   *
   * @throws ApiException with the code 429 if a PodDisruptionBudget forbids it at the moment
   */
  public static void evictOnce(ApiClient api, Pod pod, Settings settings) {
    String name = pod.getMetadata().getName();
    String path = "/api/v1/namespaces/" + pod.getMetadata().getNamespace() + "/pods/" + name;
    // A StatefulSet's next pod has the same name, and may already run on another node.
    Map<String, Object> options = new HashMap<>(Map.of("preconditions", Map.of("uid", uid(pod))));
    if (settings.gracePeriodSeconds() >= 0) {
      options.put("gracePeriodSeconds", settings.gracePeriodSeconds());
    }
    if (settings.dryRun()) {
      options.put("dryRun", List.of("All"));
    }
    Map<String, Object> eviction =
        Map.of(
            "apiVersion",
            "policy/v1",
            "kind",
            "Eviction",
            "metadata",
            Map.of("name", name),
            "deleteOptions",
            options);
    var _ =
        api.requestOnce(
            settings.deletes() ? "DELETE" : "POST",
            settings.deletes() ? path : path + "/eviction",
            "application/json",
            Json.write(settings.deletes() ? options : eviction),
            ApiRequest.DEFAULT_TIMEOUT);
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
