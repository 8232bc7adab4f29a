package kontiki.orchestrator.apiserver.admission.podsecurity;

import org.jspecify.annotations.Nullable;

/**
 * One check of the Pod Security Standards.
 *
 * @param level the lowest level that includes the check
 * @param since the minor version that introduced it
 * @param overrides the ID of the lower-level check that it overrides; empty for none
 */
record PodSecurityCheck(String id, PodSecurityLevel level, int since, String overrides, Rule rule) {

  /** Evaluates a pod for a minor version. Returns null if the pod is allowed. */
  interface Rule {
    @Nullable Violation violation(PodSecurityView pod, int minor);
  }

  /**
   * The reason a pod is not allowed.
   *
   * @param detail the offending containers or fields; empty if obvious
   */
  record Violation(String reason, String detail) {

    /** Returns the message form: {@code hostPort (container "a" uses hostPort 80)}. */
    @Override
    public String toString() {
      return detail.isEmpty() ? reason : reason + " (" + detail + ")";
    }
  }
}
