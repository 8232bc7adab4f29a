package kontiki.node.kubelet.plan;

/** A pod's restart policy. */
public enum RestartPolicy {
  ALWAYS,
  ON_FAILURE,
  NEVER
}
