package kontiki.orchestrator.apiserver.admission.policy;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A binding that puts an admission policy into effect. Immutable.
 *
 * @param constraints null if only the policy's own constraints apply
 * @param paramRef selects the policy's parameter objects; null for none
 * @param actions the actions for a failed validation: Deny, Warn or Audit
 */
record PolicyBinding(
    String name,
    @Nullable MatchResources constraints,
    @Nullable JsonObject paramRef,
    List<String> actions) {
  /** Throws IllegalArgumentException if a selector is malformed. */
  static PolicyBinding of(String name, JsonObject tree) {
    JsonObject spec = tree.ensureObject("spec");
    JsonObject resources = spec.object("matchResources");
    return new PolicyBinding(
        name,
        resources == null ? null : MatchResources.of(resources),
        spec.object("paramRef"),
        spec.strings("validationActions"));
  }
}
