package kontiki.node.kubelet.plan;

/** A pod's restart policy. */
public enum RestartPolicy {
  ALWAYS,
  ON_FAILURE,
  NEVER;

  boolean restarts(int exitCode) {
    return this == ALWAYS || (this == ON_FAILURE && exitCode != 0);
  }
}
