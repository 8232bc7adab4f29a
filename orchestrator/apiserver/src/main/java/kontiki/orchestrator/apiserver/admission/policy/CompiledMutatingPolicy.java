package kontiki.orchestrator.apiserver.admission.policy;

import java.util.List;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.cel.Mutation;
import kontiki.orchestrator.api.cel.PolicyScope;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The compiled expressions of a MutatingAdmissionPolicy. Immutable and thread-safe.
 *
 * @param reinvokeIfNeeded whether the policy runs again if the object is changed after it
 */
record CompiledMutatingPolicy(
    PolicyScope scope,
    MatchConditions conditions,
    List<Mutation> mutations,
    boolean reinvokeIfNeeded) {
  /**
   * Throws {@link kontiki.orchestrator.api.cel.CompilationException} if an expression is invalid.
   */
  static CompiledMutatingPolicy of(JsonObject spec) {
    PolicyScope scope = PolicyScope.of(spec);
    return new CompiledMutatingPolicy(
        scope,
        scope.conditions(spec.objects("matchConditions")),
        spec.objects("mutations").stream().map(scope::mutation).toList(),
        spec.string("reinvocationPolicy", "").equals("IfNeeded"));
  }
}
