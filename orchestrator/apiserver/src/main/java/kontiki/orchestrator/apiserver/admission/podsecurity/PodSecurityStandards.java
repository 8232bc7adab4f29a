package kontiki.orchestrator.apiserver.admission.podsecurity;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityCheck.Violation;

/**
 * Evaluates pods against any version of the Pod Security Standards
 * (https://kubernetes.io/docs/concepts/security/pod-security-standards/). Pure.
 *
 * @param latest the minor version used for {@code latest} and for any newer version
 */
record PodSecurityStandards(int latest) {
  private static final List<PodSecurityCheck> CHECKS =
      Stream.concat(BaselineChecks.all().stream(), RestrictedChecks.all().stream()).toList();

  /** Returns the pod's violations of a policy, or an empty list if it is allowed. */
  List<Violation> violations(LevelVersion policy, PodSecurityView pod) {
    int minor = Math.min(policy.minor(), latest);
    List<PodSecurityCheck> applicable =
        CHECKS.stream()
            .filter(check -> check.level().compareTo(policy.level()) <= 0 && check.since() <= minor)
            .toList();
    Set<String> replaced = new HashSet<>();
    applicable.forEach(check -> replaced.add(check.overrides()));
    List<Violation> violations = new ArrayList<>();
    for (PodSecurityCheck check : applicable) {
      Violation violation =
          replaced.contains(check.id()) ? null : check.rule().violation(pod, minor);
      if (violation != null) {
        violations.add(violation);
      }
    }
    return violations;
  }
}
