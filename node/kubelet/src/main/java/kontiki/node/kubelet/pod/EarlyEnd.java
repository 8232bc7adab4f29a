package kontiki.node.kubelet.pod;

import kontiki.node.kubelet.plan.StatusFacts;

/**
 * A request to terminate a pod because of an eviction or a node shutdown.
 *
 * @param why the reason and message for the pod's status
 * @param mostSeconds the maximum grace period for its containers
 */
public record EarlyEnd(StatusFacts.Waiting why, long mostSeconds) {}
