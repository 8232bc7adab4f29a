package kontiki.orchestrator.api.validation;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pod-level information that container validation needs.
 *
 * @param spec the pod spec
 * @param volumes the valid volumes, by name
 * @param claims the names of the pod's resource claims
 */
record PodValidationContext(
    ValidatedObjectView spec, Map<String, ValidatedObjectView> volumes, Set<String> claims) {
  static PodValidationContext of(
      ValidatedObjectView spec, Map<String, ValidatedObjectView> volumes) {
    Set<String> claims = new TreeSet<>();
    spec.children("resourceClaims").forEach(claim -> claims.add(claim.string("name")));
    claims.remove("");
    return new PodValidationContext(spec, volumes, claims);
  }

  /** Returns whether the pod uses the host's user namespace, which is the default. */
  boolean hostUsers() {
    return !Objects.equals(spec.value("hostUsers"), false);
  }
}
