package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.Lookup;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.ExpressionAuthorizer;
import kontiki.orchestrator.apiserver.registry.Call;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that apply to a request and builds their CEL variables. Thread-safe.
 *
 * @param namespaces used for selectors and for {@code namespaceObject}
 */
record Invocations(
    Matcher matcher, Lookup namespaces, Parameters parameters, Authorizer authorizer) {
  private static final Set<String> REVIEWS =
      Set.of("authentication.k8s.io", "authorization.k8s.io");

  /**
   * One evaluation of a policy.
   *
   * @param params null if the policy has no parameters
   * @param as the resource version that the policy matched
   */
  record Invocation<P>(
      Policy<P> policy, Binding binding, @Nullable JsonObject params, ResourceType as) {}

  /**
   * A denial by a policy, or a failure to evaluate it.
   *
   * @param binding null if the error is in the policy itself
   * @param reason a StatusReason
   */
  record Objection(Policy<?> policy, @Nullable Binding binding, String message, String reason) {
    static Objection unable(Policy<?> policy, Binding binding, String message) {
      return new Objection(policy, binding, message, "Invalid");
    }

    String text() {
      return (binding == null
              ? "'" + policy.name() + "'"
              : "'" + policy.name() + "' with binding '" + binding.name() + "'")
          + " denied request: "
          + message;
    }
  }

  /**
   * Returns whether the request bypasses policies: all requests that bypass webhooks, plus
   * authentication and authorization reviews, which the cluster needs in order to function.
   */
  static boolean isExempt(AdmissionRequest request) {
    return Matcher.isExempt(request)
        || REVIEWS.contains(request.call().type().group()) && !request.call().type().allows("get");
  }

  /**
   * @param problems receives binding configuration errors, unless the failure policy is Ignore
   */
  <P> List<Invocation<P>> of(
      List<Policy<P>> policies, AdmissionRequest request, List<Objection> problems) {
    List<Invocation<P>> found = new ArrayList<>();
    for (Policy<P> policy : policies) {
      ResourceType as = policy.constraints().match(matcher, request);
      for (Binding binding : as == null ? List.<Binding>of() : policy.bindings()) {
        Constraints narrower = binding.constraints();
        if (as == null || narrower != null && narrower.match(matcher, request) == null) {
          continue;
        }
        try {
          for (JsonObject params :
              parameters.find(policy.spec(), binding, request.call().namespace())) {
            found.add(new Invocation<>(policy, binding, params, as));
          }
        } catch (Parameters.UnusableException problem) {
          if (!policy.failsOpen()) {
            String words = "failed to configure binding: " + problem.getMessage();
            problems.add(Objection.unable(policy, binding, words));
          }
        }
      }
    }
    return found;
  }

  /** Returns the CEL variables for a request, using the current state of its objects. */
  AdmissionVariables variables(AdmissionRequest request, ResourceType as) {
    Call call = request.call();
    Shown shown = new Shown(request, as);
    boolean isInNamespace = call.type().namespaced() && !call.namespace().isEmpty();
    return new AdmissionVariables(
        shown.object(),
        shown.old(),
        shown.description(),
        isInNamespace ? namespaces.find("", call.namespace()) : null,
        ExpressionAuthorizer.of(authorizer, call.user()));
  }
}
