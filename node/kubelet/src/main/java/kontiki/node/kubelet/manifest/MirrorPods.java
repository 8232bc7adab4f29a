package kontiki.node.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.pod.PodStatusSink;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a mirror pod in the API server for each static pod, and reports the static pod's status
 * on it. A mirror pod that is deleted or outdated is recreated, and an orphaned one is deleted.
 * Reconciles every {@link #PERIOD} on one virtual thread; all other methods are thread-safe.
 */
public final class MirrorPods implements PodStatusSink, AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int CONFLICT = 409;
  private static final Logger LOG = LoggerFactory.getLogger(MirrorPods.class);

  private final ApiClient client;
  private final PodStatusSink statuses;
  private final Supplier<List<Pod>> working;
  private final Supplier<Optional<Node>> node;
  private final Rounds rounds = new Rounds("mirror-pods", this::round);

  /** The last logged error, by pod full name. */
  private final Map<String, String> toldProblems = new LinkedHashMap<>();

  /** Mirror pods by full name. Guarded by this. */
  private final Map<String, Pod> mirrors = new LinkedHashMap<>();

  /** The latest status of each static pod, by UID. Guarded by this. */
  private final Map<String, PodStatus> newest = new LinkedHashMap<>();

  /** The mirror pods to delete, and the static pods that need one. */
  record Changes(List<Pod> deletions, List<Pod> creations) {}

  /**
   * Creates the manager.
   *
   * @param statuses receives the statuses of mirror pods and all non-static pods
   * @param working supplies the node's active pods
   * @param node supplies the Node, or empty until it is registered
   */
  public MirrorPods(
      ApiClient client,
      PodStatusSink statuses,
      Supplier<List<Pod>> working,
      Supplier<Optional<Node>> node) {
    this.client = client;
    this.statuses = statuses;
    this.working = working;
    this.node = node;
  }

  public void start() {
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  /** Records a mirror pod that was added or updated in the API server. */
  public synchronized void known(Pod mirror) {
    mirrors.put(StaticPod.fullName(mirror), mirror);
    PodStatus status = newest.get(StaticPod.hash(mirror));
    if (status != null) {
      statuses.report(mirror, status);
    }
  }

  /** Records that a mirror pod was deleted from the API server. */
  public synchronized void gone(Pod mirror) {
    mirrors.remove(StaticPod.fullName(mirror));
    statuses.forget(mirror.getMetadata().getUid());
  }

  @Override
  public synchronized void report(Pod pod, PodStatus status) {
    if (!PodOrigin.isStatic(pod)) {
      statuses.report(pod, status);
      return;
    }
    newest.put(pod.getMetadata().getUid(), status);
    Pod mirror = mirrors.get(StaticPod.fullName(pod));
    if (mirror != null && StaticPod.hash(mirror).equals(StaticPod.hash(pod))) {
      statuses.report(mirror, status);
    }
  }

  @Override
  public void finished(Pod pod) {
    statuses.finished(pod);
  }

  /**
   * A static pod never waits for its status to be stored, because it may be the API server itself.
   */
  @Override
  public synchronized boolean settled(String uid) {
    return newest.containsKey(uid) || statuses.settled(uid);
  }

  @Override
  public synchronized void forget(String uid) {
    newest.remove(uid);
    statuses.forget(uid);
  }

  private Duration round() {
    node.get().ifPresent(this::bringAbout);
    return PERIOD;
  }

  private void bringAbout(Node self) {
    List<Pod> known;
    synchronized (this) {
      known = List.copyOf(mirrors.values());
    }
    Changes changes = decide(working.get(), known);
    for (Pod mirror : changes.deletions) {
      DeleteOptions exactly = DeleteOptions.force(mirror.getMetadata().getUid());
      write(
          mirror,
          () -> {
            boolean unused = pods(mirror).deleteIfPresent(mirror.getMetadata().getName(), exactly);
          });
    }
    for (Pod pod : changes.creations) {
      write(
          pod,
          () -> {
            Pod made = pods(pod).create(mirror(pod, self));
            LOG.info("pod={} event=mirror-created", StaticPod.fullName(made));
          });
    }
  }

  private void write(Pod about, Runnable write) {
    String name = StaticPod.fullName(about);
    try {
      write.run();
      toldProblems.remove(name);
    } catch (ApiException refused) {
      String problem = String.valueOf(refused.getMessage());
      // After a conflict, the informer delivers the current object.
      if (refused.code() != CONFLICT && !problem.equals(toldProblems.put(name, problem))) {
        LOG.warn("pod={} event=mirror-not-written error={}", name, problem);
      }
    }
  }

  private Resource<Pod> pods(Pod pod) {
    return client.resource(Pod.class).inNamespace(pod.getMetadata().getNamespace());
  }

  static Changes decide(List<Pod> working, List<Pod> mirrors) {
    Map<String, Pod> pods = new LinkedHashMap<>();
    working.stream()
        .filter(PodOrigin::isStatic)
        .forEach(pod -> pods.put(StaticPod.fullName(pod), pod));
    List<Pod> deletions = new ArrayList<>();
    for (Pod mirror : mirrors) {
      Pod pod = pods.remove(StaticPod.fullName(mirror));
      if (pod == null
          || mirror.getMetadata().getDeletionTimestamp() != null
          || !StaticPod.hash(mirror).equals(StaticPod.hash(pod))) {
        deletions.add(mirror);
      }
    }
    return new Changes(deletions, List.copyOf(pods.values()));
  }

  /** Builds the mirror pod in the form that the NodeRestriction admission plugin accepts. */
  static Pod mirror(Pod pod, Node self) {
    return new PodBuilder(pod)
        .editMetadata()
        .withUid(null)
        .addToAnnotations(PodOrigin.MIRROR, StaticPod.hash(pod))
        .withOwnerReferences(
            new OwnerReferenceBuilder()
                .withApiVersion("v1")
                .withKind("Node")
                .withName(self.getMetadata().getName())
                .withUid(self.getMetadata().getUid())
                .withController(true)
                .build())
        .endMetadata()
        .withStatus(null)
        .build();
  }
}
