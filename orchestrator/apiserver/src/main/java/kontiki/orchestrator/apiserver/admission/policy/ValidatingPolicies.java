package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.policy.Invocations.Invocation;
import kontiki.orchestrator.apiserver.admission.policy.Invocations.Objection;
import kontiki.orchestrator.apiserver.admission.policy.ValidatingPolicy.Verdict;
import kontiki.orchestrator.apiserver.admission.policy.ValidatingPolicy.Violation;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.RequestScope;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates the bound ValidatingAdmissionPolicies for each write. The binding decides whether a
 * violation is denied, returned as a warning or logged. Thread-safe.
 */
public final class ValidatingPolicies implements AdmissionPlugin {
  private static final Logger LOG = LoggerFactory.getLogger(ValidatingPolicies.class);
  private static final Map<String, Integer> CODES =
      Map.of("Unauthorized", 401, "Forbidden", 403, "RequestEntityTooLarge", 413, "Invalid", 422);

  private final Policies<ValidatingPolicy> policies;
  private final Invocations invocations;

  ValidatingPolicies(Policies<ValidatingPolicy> policies, Invocations invocations) {
    this.policies = policies;
    this.invocations = invocations;
  }

  @Override
  public String name() {
    return "ValidatingAdmissionPolicy";
  }

  @Override
  public void validate(AdmissionRequest request) {
    List<Policy<ValidatingPolicy>> all = policies.all();
    if (all.isEmpty() || Invocations.isExempt(request)) {
      return;
    }
    List<Objection> refusals = new ArrayList<>();
    for (Invocation<ValidatingPolicy> each : invocations.of(all, request, refusals)) {
      Verdict verdict = judge(each, invocations.variables(request, each.as()));
      if (!verdict.annotations().isEmpty()) {
        log(each, "annotations", Json.writeText(tree(verdict.annotations())));
      }
      for (Violation violation : verdict.violations()) {
        follow(each, violation, request, refusals);
      }
    }
    if (!refusals.isEmpty()) {
      throw refusal(request, refusals.getFirst());
    }
  }

  private static JsonObject tree(Map<String, String> annotations) {
    JsonObject tree = new JsonObject(annotations.size());
    annotations.forEach(tree::put);
    return tree;
  }

  private static Verdict judge(
      Invocation<ValidatingPolicy> invocation, AdmissionVariables variables) {
    boolean failsOpen = invocation.policy().failsOpen();
    try {
      return invocation.policy().compiled().judge(variables, invocation.params(), failsOpen);
    } catch (CompilationException malformed) {
      return failsOpen
          ? Verdict.NOTHING
          : new Verdict(List.of(new Violation(0, malformed.getMessage(), "Invalid")), Map.of());
    }
  }

  /** Applies the binding's validation actions to a violation. */
  private static void follow(
      Invocation<ValidatingPolicy> invocation,
      Violation violation,
      AdmissionRequest request,
      List<Objection> refusals) {
    Policy<ValidatingPolicy> policy = invocation.policy();
    Binding binding = invocation.binding();
    if (binding.actions().contains("Deny")) {
      refusals.add(new Objection(policy, binding, violation.message(), violation.reason()));
    }
    if (binding.actions().contains("Warn")) {
      request
          .call()
          .warn(
              "Validation failed for ValidatingAdmissionPolicy '"
                  + policy.name()
                  + "' with binding '"
                  + binding.name()
                  + "': "
                  + violation.message());
    }
    if (binding.actions().contains("Audit")) {
      log(invocation, "failure", Json.writeText(violation.message()));
    }
  }

  private static void log(Invocation<ValidatingPolicy> invocation, String what, String words) {
    LOG.info(
        "audit request={} policy={} binding={} {}={}",
        RequestScope.REQUEST_ID.orElse(""),
        invocation.policy().name(),
        invocation.binding().name(),
        what,
        words);
  }

  private static StatusException refusal(AdmissionRequest request, Objection first) {
    String message = "ValidatingAdmissionPolicy " + first.text();
    StatusException forbidden = request.call().resource().forbidden(request.call().name(), message);
    JsonArray causes = JsonArray.of(JsonObject.of("message", message));
    return new StatusException(
        CODES.getOrDefault(first.reason(), 422),
        first.reason(),
        forbidden.text(),
        forbidden.details().put("causes", causes));
  }
}
