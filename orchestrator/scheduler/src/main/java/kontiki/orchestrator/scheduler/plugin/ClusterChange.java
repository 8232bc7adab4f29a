package kontiki.orchestrator.scheduler.plugin;

/** A change that may make room for a pod that found none. */
public enum ClusterChange {
  NODE_ADDED,
  NODE_GONE,
  NODE_RESOURCES,
  NODE_LABELS,
  NODE_TAINTS,
  POD_PLACED,
  /** Also room that was kept for a pod and is not any more. */
  POD_GONE,
  NAMESPACE,
  STORAGE,
  /** A pod on a node asks for less. */
  POD_SHRUNK,
  /** A pod on a node is being deleted. */
  POD_ENDING
}
