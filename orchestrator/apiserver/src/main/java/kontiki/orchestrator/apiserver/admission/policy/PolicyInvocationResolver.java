package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.matching.VersionedAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.CelAuthorizerAdapter;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that apply to a request and builds their CEL variables. Thread-safe.
 *
 * @param namespaces used for selectors and for {@code namespaceObject}
 */
record PolicyInvocationResolver(
    AdmissionMatcher matcher,
    AdmissionObjectLookup namespaces,
    PolicyParamResolver parameters,
    Authorizer authorizer) {
  private static final Set<String> REVIEW_GROUPS =
      Set.of("authentication.k8s.io", "authorization.k8s.io");

  /**
   * One evaluation of a policy.
   *
   * @param params null if the policy has no parameters
   * @param versionedType the resource version that the policy matched
   */
  record Invocation<P>(
      BoundPolicy<P> policy,
      PolicyBinding binding,
      @Nullable JsonObject params,
      ResourceType versionedType) {}

  /**
   * A denial by a policy, or a failure to evaluate it.
   *
   * @param binding null if the error is in the policy itself
   * @param reason a StatusReason
   */
  record Denial(
      BoundPolicy<?> policy, @Nullable PolicyBinding binding, String message, String reason) {
    static Denial ofError(BoundPolicy<?> policy, PolicyBinding binding, String message) {
      return new Denial(policy, binding, message, "Invalid");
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
    return AdmissionMatcher.isExempt(request)
        || REVIEW_GROUPS.contains(request.call().type().group())
            && !request.call().type().allows("get");
  }

  /**
   * @param errors receives binding configuration errors, unless the failure policy is Ignore
   */
  <P> List<Invocation<P>> resolve(
      List<BoundPolicy<P>> policies, AdmissionRequest request, List<Denial> errors) {
    List<Invocation<P>> found = new ArrayList<>();
    for (BoundPolicy<P> policy : policies) {
      ResourceType versionedType = policy.constraints().match(matcher, request);
      for (PolicyBinding binding :
          versionedType == null ? List.<PolicyBinding>of() : policy.bindings()) {
        MatchResources bindingConstraints = binding.constraints();
        if (versionedType == null
            || bindingConstraints != null && bindingConstraints.match(matcher, request) == null) {
          continue;
        }
        try {
          for (JsonObject params :
              parameters.find(policy.spec(), binding, request.call().namespace())) {
            found.add(new Invocation<>(policy, binding, params, versionedType));
          }
        } catch (PolicyParamResolver.ParamResolutionException problem) {
          if (!policy.failsOpen()) {
            String message = "failed to configure binding: " + problem.getMessage();
            errors.add(Denial.ofError(policy, binding, message));
          }
        }
      }
    }
    return found;
  }

  /** Returns the CEL variables for a request, using the current state of its objects. */
  AdmissionVariables variables(AdmissionRequest request, ResourceType versionedType) {
    ResourceCall call = request.call();
    VersionedAttributes versioned = new VersionedAttributes(request, versionedType);
    boolean isInNamespace = call.type().namespaced() && !call.namespace().isEmpty();
    return new AdmissionVariables(
        versioned.object(),
        versioned.old(),
        versioned.requestAttributes(),
        isInNamespace ? namespaces.find("", call.namespace()) : null,
        CelAuthorizerAdapter.of(authorizer, call.user()));
  }
}
