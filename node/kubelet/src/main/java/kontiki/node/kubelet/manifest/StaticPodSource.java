package kontiki.node.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.files.FileWatcher;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.orchestrator.client.Store;

/**
 * Runs the static pods defined by the host's manifests, with or without an API server. Polls every
 * {@link #PERIOD} on one virtual thread.
 */
public final class StaticPodSource implements AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private final StaticPodManifestReader manifests;
  private final PodWorkers workers;
  private final FileWatcher watcher;
  private volatile boolean hasErrors;
  private volatile List<String> problems = List.of();
  private boolean isIdle;

  /**
   * The pods to start and stop.
   *
   * @param stops pod UIDs
   */
  record Changes(List<Pod> starts, List<String> stops) {}

  /** Creates the source for a manifest file or a directory of manifests. */
  public StaticPodSource(Path path, String node, PodWorkers workers) {
    this.manifests = new StaticPodManifestReader(path, node);
    this.workers = workers;
    this.watcher = new FileWatcher(List.of(path));
  }

  /** Passes the manifests to the pod workers. */
  public void sync() {
    List<Pod> desired = manifests.read();
    Changes changes = decide(desired, workers.pods());
    hasErrors = manifests.hasErrors();
    problems = manifests.problems();
    isIdle = desired.isEmpty() && changes.stops.isEmpty() && !hasErrors;
    changes.stops.forEach(workers::remove);
    changes.starts.forEach(workers::put);
  }

  /** Waits until a sync is due, and runs it. Without static pods, only a new file makes it due. */
  public Duration awaitAndSync() throws InterruptedException {
    watcher.await(isIdle ? FileWatcher.RESYNC_INTERVAL : PERIOD);
    sync();
    return Duration.ZERO;
  }

  @Override
  public void close() {
    watcher.close();
  }

  /** Returns whether a manifest is invalid or unreadable. Thread-safe. */
  public boolean hasErrors() {
    return hasErrors;
  }

  /** Returns what is wrong in the manifests. Thread-safe. */
  public List<String> problems() {
    return problems;
  }

  /**
   * Computes the changes. A changed pod stops before its replacement starts. If several manifests
   * have the same name, the first wins.
   */
  static Changes decide(List<Pod> desired, List<Pod> activePods) {
    Map<String, Pod> byName = new LinkedHashMap<>();
    desired.forEach(pod -> byName.putIfAbsent(Store.key(pod), pod));
    List<String> stops = new ArrayList<>();
    for (Pod pod : activePods) {
      if (StaticMirrorCriticalPods.isStatic(pod)) {
        Pod replacement = byName.remove(Store.key(pod));
        String uid = pod.getMetadata().getUid();
        if (replacement == null || !replacement.getMetadata().getUid().equals(uid)) {
          stops.add(uid);
        }
      }
    }
    return new Changes(List.copyOf(byName.values()), stops);
  }
}
