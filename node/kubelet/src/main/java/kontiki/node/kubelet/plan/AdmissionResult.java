package kontiki.node.kubelet.plan;

/** Whether the node accepts a pod. */
public sealed interface AdmissionResult {
  record Admitted() implements AdmissionResult {}

  record Rejected(PodStatusInputs.StatusReason reason) implements AdmissionResult {}

  /** Other pods have to stop first. Ask again later. */
  record Deferred(String reason) implements AdmissionResult {}
}
