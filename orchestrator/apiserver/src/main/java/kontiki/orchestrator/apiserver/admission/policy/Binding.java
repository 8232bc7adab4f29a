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
record Binding(
    String name,
    @Nullable Constraints constraints,
    @Nullable JsonObject paramRef,
    List<String> actions) {
  /** Throws IllegalArgumentException if a selector is malformed. */
  static Binding of(String name, JsonObject tree) {
    JsonObject spec = tree.ensureObject("spec");
    JsonObject resources = spec.object("matchResources");
    return new Binding(
        name,
        resources == null ? null : Constraints.of(resources),
        spec.object("paramRef"),
        spec.strings("validationActions"));
  }
}
