package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.apply.Overlay;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.MatchConditions.Outcome;
import kontiki.orchestrator.api.cel.Mutation;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.admission.policy.Invocations.Invocation;
import kontiki.orchestrator.apiserver.admission.policy.Invocations.Objection;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the bound MutatingAdmissionPolicies in sequence. Each policy sees the output of the
 * previous ones. Thread-safe.
 */
public final class MutatingPolicies implements AdmissionPlugin {
  private final Policies<MutatingPolicy> policies;
  private final Invocations invocations;

  MutatingPolicies(Policies<MutatingPolicy> policies, Invocations invocations) {
    this.policies = policies;
    this.invocations = invocations;
  }

  @Override
  public String name() {
    return "MutatingAdmissionPolicy";
  }

  @Override
  public void admit(AdmissionRequest request) {
    List<Policy<MutatingPolicy>> all = policies.all();
    if (all.isEmpty() || request.object() == null || Invocations.isExempt(request)) {
      return;
    }
    List<Objection> refusals = new ArrayList<>();
    for (Invocation<MutatingPolicy> each : invocations.of(all, request, refusals)) {
      try {
        invoke(each, request);
      } catch (CompilationException
          | EvaluationException
          | BudgetException
          | PatchException
          | TypeMismatchException
          | IllegalArgumentException e) {
        if (!each.policy().failsOpen()) {
          String words = String.valueOf(e.getMessage());
          refusals.add(Objection.unable(each.policy(), each.binding(), words));
        }
      }
    }
    if (!refusals.isEmpty()) {
      throw refusal(request, refusals);
    }
  }

  private void invoke(Invocation<MutatingPolicy> invocation, AdmissionRequest request) {
    MutatingPolicy policy = invocation.policy().compiled();
    String id = id(invocation);
    if (!request.reinvocation().calls(id)) {
      return;
    }
    Variables matched = bind(invocation, policy, request);
    switch (policy.conditions().match(matched)) {
      case Outcome.Matches matches -> {
        // The conditions match, so apply the policy.
      }
      case Outcome.DiffersIn differs -> {
        return;
      }
      case Outcome.Failed failed -> throw new EvaluationException(failed.message());
    }
    boolean changed = false;
    for (Mutation mutation : policy.mutations()) {
      changed |= mutate(mutation, bind(invocation, policy, request), request, invocation.as());
    }
    request.reinvocation().called(id, policy.reinvoked(), changed);
  }

  private static String id(Invocation<?> invocation) {
    JsonObject params = invocation.params();
    String configured =
        params == null
            ? ""
            : params.stringAt("metadata", "namespace") + "/" + params.stringAt("metadata", "name");
    return "policy:"
        + invocation.policy().name()
        + "/"
        + invocation.binding().name()
        + "/"
        + configured;
  }

  private Variables bind(
      Invocation<?> invocation, MutatingPolicy policy, AdmissionRequest request) {
    AdmissionVariables variables = invocations.variables(request, invocation.as());
    return policy.scope().bind(variables, invocation.params(), Budget.ofValidation());
  }

  /** Applies a mutation and returns whether the object changed. */
  private static boolean mutate(
      Mutation mutation, Variables variables, AdmissionRequest request, ResourceType as) {
    Shown shown = new Shown(request, as);
    JsonObject object = shown.object();
    JsonObject changed =
        object == null ? null : changed(mutation, variables, object, shown.schema());
    return changed != null && shown.replace(changed);
  }

  /** Returns the mutated object, or null if a JSON patch test operation failed. */
  private static @Nullable JsonObject changed(
      Mutation mutation, Variables variables, JsonObject object, ObjectSchema schema) {
    Budget budget = Budget.ofValidation();
    if (mutation.applies()) {
      return Overlay.lay(schema.shape(), object, mutation.configuration(variables, budget));
    }
    try {
      return JsonPatch.apply(object, mutation.patch(variables, budget));
    } catch (PatchException refused) {
      if (refused.isFailedTest()) {
        return null;
      }
      throw refused;
    }
  }

  private static StatusException refusal(AdmissionRequest request, List<Objection> refusals) {
    JsonArray causes = new JsonArray(refusals.size());
    refusals.forEach(each -> causes.append(JsonObject.of("message", "policy " + each.text())));
    StatusException forbidden = request.call().resource().forbidden(request.call().name(), "");
    return new StatusException(
        forbidden.code(),
        refusals.getFirst().reason(),
        "policy " + refusals.getFirst().text(),
        forbidden.details().put("causes", causes));
  }
}
