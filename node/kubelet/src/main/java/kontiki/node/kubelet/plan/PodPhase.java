package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;

/** Computes a pod's phase from its container states (docs: "Pod Lifecycle"). */
public final class PodPhase {
  static final String PENDING = "Pending";
  static final String RUNNING = "Running";
  static final String SUCCEEDED = "Succeeded";
  static final String FAILED = "Failed";

  private PodPhase() {}

  /** Returns whether the phase is Succeeded or Failed. */
  public static boolean isTerminal(String phase) {
    return phase.equals(SUCCEEDED) || phase.equals(FAILED);
  }

  /** Computes the phase. If the pod is stopping, exited containers will not restart. */
  static String of(
      PodSpec spec, List<ContainerStatus> inits, List<ContainerStatus> mains, boolean stopping) {

    if (!stopping || mains.stream().allMatch(status -> status.getState().getWaiting() != null)) {
      boolean initializing = false;
      for (int i = 0; i < inits.size(); i++) {
        Container init = spec.getInitContainers().get(i);
        boolean sidecar = PodSpecContainers.isSidecar(init);
        ContainerStatus status = inits.get(i);
        if (!sidecar
            && status.getState().getTerminated() != null
            && RestartRules.failsPod(spec, init, status.getState().getTerminated().getExitCode())) {
          return FAILED;
        }
        initializing |= !(sidecar ? status.getStarted() : status.getReady());
      }
      if (initializing && mains.stream().noneMatch(PodPhase::everRan)) {
        return PENDING;
      }
    }
    return ofMains(spec, mains, stopping);
  }

  private static String ofMains(PodSpec spec, List<ContainerStatus> mains, boolean stopping) {
    int running = 0;
    int exited = 0;
    int succeeded = 0;
    for (ContainerStatus status : mains) {
      if (status.getState().getRunning() != null) {
        running++;
      } else if (status.getState().getTerminated() != null) {
        exited++;
        succeeded += status.getState().getTerminated().getExitCode() == 0 ? 1 : 0;
      } else if (status.getLastState().getTerminated() != null) {
        exited++;
      } else {
        return PENDING;
      }
    }
    if (running > 0) {
      return RUNNING;
    }
    boolean allSucceeded = succeeded == exited;
    for (int i = 0; i < mains.size() && !stopping; i++) {
      // A container that waits after it has exited runs again, whatever its policy is.
      var terminated = mains.get(i).getState().getTerminated();
      if (terminated == null
          || RestartRules.restarts(spec, spec.getContainers().get(i), terminated.getExitCode())) {
        return RUNNING;
      }
    }
    return allSucceeded ? SUCCEEDED : FAILED;
  }

  static boolean everRan(ContainerStatus status) {
    return status.getState().getWaiting() == null || status.getLastState().getTerminated() != null;
  }
}
