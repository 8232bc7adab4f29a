package kontiki.orchestrator.apiserver.admission.webhook;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionRule;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionSelectors;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * One webhook of a webhook configuration. Immutable.
 *
 * @param id the configuration's name and the webhook's index in it
 * @param failsOpen whether the request is allowed if the call fails
 * @param reinvokeIfNeeded whether it is called again if the object is changed after it
 * @param supportsDryRun whether it has no side effects in a dry run
 * @param reviewVersion the AdmissionReview version that it accepts
 */
record AdmissionWebhook(
    String id,
    String name,
    Scope scope,
    boolean failsOpen,
    boolean reinvokeIfNeeded,
    boolean supportsDryRun,
    Duration timeout,
    String reviewVersion,
    WebhookEndpoint target) {
  /**
   * The requests that a webhook gets.
   *
   * @param equivalent whether the rules also match other versions of a resource
   * @param conditions the match conditions; null for none
   */
  record Scope(
      List<AdmissionRule> rules,
      AdmissionSelectors selectors,
      boolean equivalent,
      @Nullable Function<Variables, MatchConditions.Outcome> conditions) {}

  private static final long TIMEOUT_SECONDS = 10;

  /**
   * @param tree a defaulted entry of a configuration's {@code webhooks}
   * @throws IllegalArgumentException if it is malformed
   */
  static AdmissionWebhook of(String id, JsonObject tree) {
    String effects = tree.string("sideEffects", "");
    return new AdmissionWebhook(
        id,
        tree.string("name", ""),
        new Scope(
            tree.objects("rules").stream().map(AdmissionRule::of).toList(),
            AdmissionSelectors.of(tree),
            !tree.string("matchPolicy", "").equals("Exact"),
            conditions(tree.string("name", ""), tree.objects("matchConditions"))),
        tree.string("failurePolicy", "").equals("Ignore"),
        tree.string("reinvocationPolicy", "").equals("IfNeeded"),
        effects.equals("None") || effects.equals("NoneOnDryRun"),
        Duration.ofSeconds(tree.integer("timeoutSeconds", TIMEOUT_SECONDS)),
        reviewVersion(tree.strings("admissionReviewVersions")),
        WebhookEndpoint.of(tree.objectOrEmpty("clientConfig")));
  }

  /**
   * Checks the rules, then the selectors, then the match conditions.
   *
   * @return the resource version to send to the webhook, or null if the webhook does not apply
   * @throws kontiki.orchestrator.apiserver.status.StatusException if a match condition cannot be
   *     evaluated and the failure policy is Fail
   */
  @Nullable ResourceType match(AdmissionMatcher matcher, AdmissionRequest request) {
    ResourceType versionedType = matcher.matchRules(scope.rules(), scope.equivalent(), request);
    if (versionedType == null || !matcher.matches(scope.selectors(), request)) {
      return null;
    }
    if (scope.conditions() == null) {
      return versionedType;
    }
    return switch (scope.conditions().apply(matcher.variables(request, versionedType))) {
      case MatchConditions.Outcome.Matches matches -> versionedType;
      case MatchConditions.Outcome.DiffersIn differs -> null;
      case MatchConditions.Outcome.Failed failed -> {
        if (failsOpen) {
          yield null;
        }
        ResourceCall call = request.call();
        throw ApiErrors.forbidden(
            call.type().group(), call.type().plural(), call.name(), failed.message());
      }
    };
  }

  /**
   * Avoids loading the CEL classes if there are no conditions. If stored conditions do not compile,
   * the failure policy applies, because ignoring the webhook would admit what it should check.
   */
  private static @Nullable Function<Variables, MatchConditions.Outcome> conditions(
      String name, List<JsonObject> conditions) {
    try {
      return conditions.isEmpty() ? null : MatchConditions.of(conditions)::match;
    } catch (CompilationException e) {
      return _ ->
          new MatchConditions.Outcome.Failed(
              "matchConditions of webhook \"" + name + "\": " + e.getMessage());
    }
  }

  /** Returns the first version that this server supports. */
  private static String reviewVersion(List<String> versions) {
    return versions.stream()
        .filter(each -> each.equals("v1") || each.equals("v1beta1"))
        .findFirst()
        .orElse("v1");
  }
}
