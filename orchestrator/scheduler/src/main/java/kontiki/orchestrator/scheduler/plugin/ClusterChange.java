package kontiki.orchestrator.scheduler.plugin;

/** A cluster event that may make an unschedulable pod schedulable. */
public enum ClusterChange {
  NODE_ADDED,
  NODE_GONE,
  NODE_RESOURCES,
  NODE_LABELS,
  NODE_TAINTS,
  POD_PLACED,
  /** Also sent when a nomination or an assumed pod is removed. */
  POD_GONE,
  NAMESPACE,
  STORAGE,
  /** The requests of an assigned pod have decreased. */
  POD_SHRUNK,
  /** An assigned pod has started terminating. */
  POD_ENDING
}
