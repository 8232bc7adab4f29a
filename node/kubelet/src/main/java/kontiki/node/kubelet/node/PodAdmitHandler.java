package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.orchestrator.api.quota.Amounts;

/** Decides whether the node currently admits new pods. Called by pod worker threads. */
public interface PodAdmitHandler {
  /** Returns why the pod is rejected, or empty if it is admitted. */
  Optional<PodStatusInputs.StatusReason> admissionFailure(Pod pod);

  /** Returns the node's extended resources, for a pod that requests some. */
  default Amounts extendedResources(Pod pod) {
    return Amounts.NONE;
  }

  /** Returns why pods that need the pod network must wait, or empty if the network is ready. */
  default Optional<String> networkError() {
    return Optional.empty();
  }

  /** Returns a handler that checks this one first and then the other. */
  default PodAdmitHandler and(PodAdmitHandler other) {
    return pod -> admissionFailure(pod).or(() -> other.admissionFailure(pod));
  }
}
