package kontiki.orchestrator.apiserver.admission.webhook;

import java.io.IOException;
import java.util.UUID;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.admission.webhook.Review.UnusableAnswerException;
import kontiki.orchestrator.apiserver.admission.webhook.Review.Verdict;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.RequestScope;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one admission webhook and converts its response to API warnings and errors. Thread-safe.
 */
final class Interview {
  /** Large enough for an object and its base64-encoded patch, with headroom. */
  static final long ANSWER_MAX_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Interview.class);

  private final Callouts callouts;

  Interview(Callouts callouts) {
    this.callouts = callouts;
  }

  /**
   * Returns the webhook's response, or null if the call failed and the failure policy is Ignore.
   *
   * @param write the request in the webhook's version
   * @throws StatusException if the call failed and the failure policy is Fail
   */
  @Nullable Verdict ask(Webhook webhook, Shown write) {
    if (write.request().call().options().dryRun() && !webhook.quietWhenDry()) {
      throw Failures.badRequest(
          "admission webhook \"" + webhook.name() + "\" does not support dry run");
    }
    String uid = UUID.randomUUID().toString();
    JsonObject question = Review.question(webhook.reviewVersion(), uid, write);
    try {
      JsonObject answer =
          callouts.post(
              webhook.target(), question, new Callouts.Limits(webhook.timeout(), ANSWER_MAX_BYTES));
      return Review.verdict(answer, webhook.reviewVersion(), uid);
    } catch (IOException e) {
      return unasked(webhook, "failed to call webhook: " + e.getMessage());
    } catch (UnusableAnswerException e) {
      return unasked(webhook, "received invalid webhook response: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failures.unavailable("the API server is shutting down");
    }
  }

  private static @Nullable Verdict unasked(Webhook webhook, String reason) {
    String problem = "failed calling webhook \"" + webhook.name() + "\": " + reason;
    LOG.warn("{} fails={}", problem, webhook.failsOpen() ? "open" : "closed");
    if (webhook.failsOpen()) {
      return null;
    }
    throw Failures.internal(problem);
  }

  /**
   * Forwards the webhook's warnings, logs its audit annotations, and throws if it denied the
   * request. Must be called on the request's thread.
   */
  static void heed(Webhook webhook, AdmissionRequest request, Verdict verdict) {
    verdict.warnings().forEach(request.call()::warn);
    JsonObject annotations = verdict.annotations();
    if (annotations != null && !annotations.isEmpty()) {
      LOG.info(
          "audit request={} webhook={} annotations={}",
          RequestScope.REQUEST_ID.orElse(""),
          webhook.name(),
          Json.writeText(annotations));
    }
    if (!verdict.allowed()) {
      throw refusal(webhook, verdict.result());
    }
  }

  /** Builds an error from the code, reason and message that the webhook returned, if any. */
  private static StatusException refusal(Webhook webhook, @Nullable JsonObject result) {
    JsonObject status = result == null ? new JsonObject() : result;
    String reason = status.string("reason", "");
    String message = status.string("message", "");
    String denied = "admission webhook \"" + webhook.name() + "\" denied the request";
    String text =
        !message.isEmpty()
            ? denied + ": " + message
            : !reason.isEmpty() ? denied + ": " + reason : denied + " without explanation";
    long code = status.integer("code", 0);
    JsonObject details = status.object("details");
    return new StatusException(
        code >= 400 && code <= 599 ? (int) code : 400,
        reason,
        text,
        details == null ? new JsonObject() : details);
  }
}
