package kontiki.node.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.pod.PodWorkers;

/**
 * Runs the static pods defined by the host's manifests, with or without an API server. Polls every
 * {@link #PERIOD} on one virtual thread.
 */
public final class StaticPods implements AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private final Manifests manifests;
  private final PodWorkers workers;
  private final Rounds rounds = new Rounds("static-pods", this::round);

  /**
   * The pods to start and stop.
   *
   * @param stops pod UIDs
   */
  record Changes(List<Pod> starts, List<String> stops) {}

  /**
   * Creates the source.
   *
   * @param place a manifest file or a directory of manifests
   */
  public StaticPods(Path place, String node, PodWorkers workers) {
    this.manifests = new Manifests(place, node);
    this.workers = workers;
  }

  /**
   * Starts polling. The current manifests have been passed to the pod workers when this returns.
   */
  public void start() {
    look();
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  private Duration round() {
    look();
    return PERIOD;
  }

  private void look() {
    Changes changes = decide(manifests.read(), workers.pods());
    changes.stops.forEach(workers::remove);
    changes.starts.forEach(workers::put);
  }

  /**
   * Computes the changes. A changed pod stops before its replacement starts. If several manifests
   * have the same name, the first wins.
   *
   * @param working the node's active pods
   */
  static Changes decide(List<Pod> wanted, List<Pod> working) {
    Map<String, Pod> byName = new LinkedHashMap<>();
    wanted.forEach(pod -> byName.putIfAbsent(StaticPod.fullName(pod), pod));
    List<String> stops = new ArrayList<>();
    for (Pod pod : working) {
      if (PodOrigin.isStatic(pod)) {
        Pod successor = byName.remove(StaticPod.fullName(pod));
        String uid = pod.getMetadata().getUid();
        if (successor == null || !successor.getMetadata().getUid().equals(uid)) {
          stops.add(uid);
        }
      }
    }
    return new Changes(List.copyOf(byName.values()), stops);
  }
}
