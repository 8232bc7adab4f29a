package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.orchestrator.api.quota.Amounts;

/** Whether the node takes new pods, as it is now. Called by the pods' threads. */
public interface NodeGate {
  /** Why it does not take this one; empty where it does. */
  Optional<StatusFacts.Waiting> refusal(Pod pod);

  /** What operators have given the node, for a pod that asks for some of it. */
  default Amounts extendedResources(Pod pod) {
    return Amounts.NONE;
  }

  /** Why pods that need a network of their own wait; empty where they get one. */
  default Optional<String> withoutNetwork() {
    return Optional.empty();
  }

  /** The same, asking another one too. */
  default NodeGate and(NodeGate other) {
    return pod -> refusal(pod).or(() -> other.refusal(pod));
  }
}
