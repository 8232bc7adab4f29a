package kontiki.orchestrator.apiserver.admission.webhook;

import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.matching.VersionedAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.CelAuthorizerAdapter;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a webhook applies to a request by checking its rules, then its selectors, then
 * its match conditions. Thread-safe.
 *
 * @param authorizer backs the {@code authorizer} variable in match conditions
 */
record WebhookMatcher(
    AdmissionMatcher matcher, AdmissionObjectLookup namespaces, Authorizer authorizer) {
  /**
   * Returns the resource version to send to the webhook, or null if the webhook does not apply.
   *
   * @throws kontiki.orchestrator.apiserver.status.StatusException if a match condition cannot be
   *     evaluated and the failure policy is Fail
   */
  @Nullable ResourceType match(AdmissionWebhook webhook, AdmissionRequest request) {
    ResourceType versionedType = matcher.matchRules(webhook.rules(), webhook.equivalent(), request);
    return versionedType != null
            && matcher.matches(webhook.selectors(), request)
            && meetsConditions(webhook, request, versionedType)
        ? versionedType
        : null;
  }

  private boolean meetsConditions(
      AdmissionWebhook webhook, AdmissionRequest request, ResourceType versionedType) {
    MatchConditions conditions = webhook.conditions();
    if (conditions == null) {
      return true;
    }
    ResourceCall call = request.call();
    VersionedAttributes versioned = new VersionedAttributes(request, versionedType);
    AdmissionVariables variables =
        new AdmissionVariables(
            versioned.object(),
            versioned.old(),
            versioned.requestAttributes(),
            call.namespace().isEmpty() ? null : namespaces.find("", call.namespace()),
            CelAuthorizerAdapter.of(authorizer, call.user()));
    return switch (conditions.match(variables)) {
      case MatchConditions.Outcome.Matches matches -> true;
      case MatchConditions.Outcome.DiffersIn differs -> false;
      case MatchConditions.Outcome.Failed failed -> {
        if (webhook.failsOpen()) {
          yield false;
        }
        throw ApiErrors.forbidden(
            call.type().group(), call.type().plural(), call.name(), failed.message());
      }
    };
  }
}
