package kontiki.orchestrator.apiserver.admission.webhook;

import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.Lookup;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.ExpressionAuthorizer;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.status.Failures;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a webhook applies to a request by checking its rules, then its selectors, then
 * its match conditions. Thread-safe.
 *
 * @param authorizer backs the {@code authorizer} variable in match conditions
 */
record Chooser(Matcher matcher, Lookup namespaces, Authorizer authorizer) {
  /**
   * Returns the resource version to send to the webhook, or null if the webhook does not apply.
   *
   * @throws kontiki.orchestrator.apiserver.status.StatusException if a match condition cannot be
   *     evaluated and the failure policy is Fail
   */
  @Nullable ResourceType choose(Webhook webhook, AdmissionRequest request) {
    ResourceType as = matcher.matchRules(webhook.rules(), webhook.equivalent(), request);
    return as != null
            && matcher.matches(webhook.selectors(), request)
            && meetsConditions(webhook, request, as)
        ? as
        : null;
  }

  private boolean meetsConditions(Webhook webhook, AdmissionRequest request, ResourceType as) {
    MatchConditions conditions = webhook.conditions();
    if (conditions == null) {
      return true;
    }
    Call call = request.call();
    Shown shown = new Shown(request, as);
    AdmissionVariables variables =
        new AdmissionVariables(
            shown.object(),
            shown.old(),
            shown.description(),
            call.namespace().isEmpty() ? null : namespaces.find("", call.namespace()),
            ExpressionAuthorizer.of(authorizer, call.user()));
    return switch (conditions.match(variables)) {
      case MatchConditions.Outcome.Matches matches -> true;
      case MatchConditions.Outcome.DiffersIn differs -> false;
      case MatchConditions.Outcome.Failed failed -> {
        if (webhook.failsOpen()) {
          yield false;
        }
        throw Failures.forbidden(
            call.type().group(), call.type().plural(), call.name(), failed.message());
      }
    };
  }
}
