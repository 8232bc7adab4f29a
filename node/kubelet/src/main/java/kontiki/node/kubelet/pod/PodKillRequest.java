package kontiki.node.kubelet.pod;

import kontiki.node.kubelet.plan.PodStatusInputs;

/**
 * A request to terminate a pod because of an eviction or a node shutdown.
 *
 * @param reason the reason and message for the pod's status
 */
public record PodKillRequest(PodStatusInputs.StatusReason reason, long maxGraceSeconds) {}
