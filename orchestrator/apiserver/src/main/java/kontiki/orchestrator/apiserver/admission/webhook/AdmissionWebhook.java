package kontiki.orchestrator.apiserver.admission.webhook;

import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionRule;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionSelectors;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import org.jspecify.annotations.Nullable;

/**
 * One webhook of a webhook configuration. Immutable.
 *
 * @param id the configuration's name and the webhook's index in it
 * @param equivalent whether the rules also match other versions of a resource
 * @param failsOpen whether the request is allowed if the call fails
 * @param reinvokeIfNeeded whether it is called again if the object is changed after it
 * @param supportsDryRun whether it has no side effects in a dry run
 * @param conditions the match conditions; null for none
 * @param reviewVersion the AdmissionReview version that it accepts
 */
record AdmissionWebhook(
    String id,
    String name,
    List<AdmissionRule> rules,
    AdmissionSelectors selectors,
    boolean equivalent,
    boolean failsOpen,
    boolean reinvokeIfNeeded,
    boolean supportsDryRun,
    Duration timeout,
    @Nullable MatchConditions conditions,
    String reviewVersion,
    WebhookEndpoint target) {
  private static final long TIMEOUT_SECONDS = 10;

  /**
   * @param tree a defaulted entry of a configuration's {@code webhooks}
   * @throws IllegalArgumentException if it is malformed
   */
  static AdmissionWebhook of(String id, JsonObject tree) {
    String effects = tree.string("sideEffects", "");
    JsonObject client = tree.object("clientConfig");
    return new AdmissionWebhook(
        id,
        tree.string("name", ""),
        tree.objects("rules").stream().map(AdmissionRule::of).toList(),
        AdmissionSelectors.of(tree),
        !tree.string("matchPolicy", "").equals("Exact"),
        tree.string("failurePolicy", "").equals("Ignore"),
        tree.string("reinvocationPolicy", "").equals("IfNeeded"),
        effects.equals("None") || effects.equals("NoneOnDryRun"),
        Duration.ofSeconds(tree.integer("timeoutSeconds", TIMEOUT_SECONDS)),
        conditions(tree.objects("matchConditions")),
        reviewVersion(tree.strings("admissionReviewVersions")),
        WebhookEndpoint.of(client == null ? new JsonObject() : client));
  }

  /** Avoids loading the CEL classes if there are no conditions. */
  private static @Nullable MatchConditions conditions(List<JsonObject> conditions) {
    try {
      return conditions.isEmpty() ? null : MatchConditions.of(conditions);
    } catch (CompilationException e) {
      throw new IllegalArgumentException("matchConditions: " + e.getMessage(), e);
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
