package kontiki.node.kubelet.plan;

/**
 * A request to terminate a pod because of an eviction or a node shutdown.
 *
 * @param reason the reason and message for the pod's status
 */
public record PodKillRequest(PodStatusInputs.StatusReason reason, long maxGraceSeconds) {}
