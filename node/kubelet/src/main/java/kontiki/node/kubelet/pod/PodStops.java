package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Set;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodRuns;

/**
 * Stops one pod, or some of its containers, in the background. Used only by the pod worker thread.
 */
final class PodStops implements AutoCloseable {
  private final ContainerLifecycle lifecycle;

  /** Keyed by container ID. */
  private final BackgroundTasks<String> containers;

  /** At most one task, keyed by its grace period in seconds. */
  private final BackgroundTasks<Long> whole;

  /**
   * Creates a stopper.
   *
   * @param wake called when a stop has finished
   */
  PodStops(ContainerLifecycle lifecycle, Runnable wake) {
    this.lifecycle = lifecycle;
    this.containers = new BackgroundTasks<>(wake);
    this.whole = new BackgroundTasks<>(wake);
  }

  /**
   * Removes finished stops. Call this before reading the runtime state.
   *
   * @throws RuntimeException if one of them failed
   */
  void removeFinished() {
    containers.removeFinished().values().forEach(BackgroundTasks::throwIfFailed);
    whole.removeFinished().values().forEach(BackgroundTasks::throwIfFailed);
  }

  /** Starts stopping the containers that are not already being stopped. */
  void stopContainers(Pod pod, List<PodActions.Kill> kills, String podIp) {
    Set<String> stopping = containers.pending();
    kills.stream()
        .filter(kill -> !stopping.contains(kill.containerId()))
        .forEach(
            kill -> containers.start(kill.containerId(), () -> lifecycle.kill(pod, kill, podIp)));
  }

  /**
   * Starts stopping the pod, unless a stop with the same or a shorter grace period is in progress.
   */
  void stopPod(Pod pod, PodRuns runs, long graceSeconds, String podIp) {
    if (whole.pending().stream().allMatch(earlier -> earlier > graceSeconds)) {
      containers.cancel();
      whole.cancel();
      whole.start(graceSeconds, () -> lifecycle.stopPod(pod, runs, graceSeconds, podIp));
    }
  }

  /** Returns whether the whole pod is being stopped. */
  boolean stoppingPod() {
    return !whole.pending().isEmpty();
  }

  @Override
  public void close() {
    containers.close();
    whole.close();
  }
}
