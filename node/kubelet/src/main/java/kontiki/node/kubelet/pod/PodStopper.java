package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.SandboxInstance;

/** Stops a pod or some of its containers in the background. Used only by the pod worker thread. */
final class PodStopper implements AutoCloseable {
  private final ContainerLifecycle lifecycle;

  /** Keyed by container ID. */
  private final PodTaskRunner<String> containerStops;

  /** At most one task, keyed by its grace period in seconds. */
  private final PodTaskRunner<Long> podStop;

  private final Set<String> releasedSandboxes = new HashSet<>();

  /**
   * Creates a stopper.
   *
   * @param wake called when a stop has finished
   */
  PodStopper(ContainerLifecycle lifecycle, Runnable wake) {
    this.lifecycle = lifecycle;
    this.containerStops = new PodTaskRunner<>(wake);
    this.podStop = new PodTaskRunner<>(wake);
  }

  /**
   * Removes finished stops. Call this before reading the runtime state.
   *
   * @throws RuntimeException if one of them failed
   */
  void removeFinished() {
    containerStops.removeFinished().values().forEach(PodTaskRunner::throwIfFailed);
    podStop.removeFinished().values().forEach(PodTaskRunner::throwIfFailed);
  }

  /** Starts stopping the containers that are not already being stopped. */
  void stopContainers(Pod pod, List<PodActions.Kill> kills, String podIp) {

    kills.stream()
        .filter(kill -> !containerStops.pending().contains(kill.containerId()))
        .forEach(kill ->
            containerStops.start(kill.containerId(), () -> lifecycle.kill(pod, kill, podIp)));
  }

  /** Starts stopping the pod, unless a stop with an equal or shorter grace period is running. */
  void stopPod(Pod pod, PodRuntimeState runs, long graceSeconds, String podIp) {
    if (podStop.pending().stream().allMatch(earlier -> earlier > graceSeconds)) {
      containerStops.cancel();
      podStop.cancel();
      podStop.start(graceSeconds, () -> lifecycle.stopPod(pod, runs, graceSeconds, podIp));
    }
  }

  /**
   * Stops the sandboxes of a stopped pod. One that has died still holds its address and host ports.
   */
  void releaseSandboxes(PodRuntimeState runs) {
    releasedSandboxes.retainAll(runs.sandboxes().stream().map(SandboxInstance::id).toList());
    for (SandboxInstance sandbox : runs.sandboxes()) {
      if (!releasedSandboxes.contains(sandbox.id())) {
        lifecycle.stopSandbox(sandbox);
        releasedSandboxes.add(sandbox.id());
      }
    }
  }

  /** Returns whether the whole pod is being stopped. */
  boolean isStoppingPod() {
    return !podStop.pending().isEmpty();
  }

  @Override
  public void close() {
    containerStops.close();
    podStop.close();
  }
}
