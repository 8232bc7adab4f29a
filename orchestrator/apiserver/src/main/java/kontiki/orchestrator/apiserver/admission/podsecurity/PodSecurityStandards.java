package kontiki.orchestrator.apiserver.admission.podsecurity;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.apiserver.admission.podsecurity.Check.Violation;

/**
 * Evaluates pods against any version of the Pod Security Standards
 * (https://kubernetes.io/docs/concepts/security/pod-security-standards/). Pure.
 *
 * @param latest the minor version used for {@code latest} and for any newer version
 */
record PodSecurityStandards(int latest) {
  private static final List<Check> CHECKS = checks();

  private static List<Check> checks() {
    List<Check> all = new ArrayList<>(BaselineChecks.all());
    all.addAll(RestrictedChecks.all());
    return List.copyOf(all);
  }

  /** Returns the pod's violations of a policy, or an empty list if it is allowed. */
  List<Violation> violations(Policy policy, PodView pod) {
    int minor = Math.min(policy.minor(), latest);
    List<Check> counting =
        CHECKS.stream()
            .filter(check -> check.level().compareTo(policy.level()) <= 0 && check.since() <= minor)
            .toList();
    Set<String> replaced = new HashSet<>();
    counting.forEach(check -> replaced.add(check.replaces()));
    List<Violation> violations = new ArrayList<>();
    for (Check check : counting) {
      Violation violation =
          replaced.contains(check.id()) ? null : check.rule().violation(pod, minor);
      if (violation != null) {
        violations.add(violation);
      }
    }
    return violations;
  }
}
