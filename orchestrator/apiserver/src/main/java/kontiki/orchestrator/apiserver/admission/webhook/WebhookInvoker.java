package kontiki.orchestrator.apiserver.admission.webhook;

import java.io.IOException;
import java.util.UUID;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.VersionedAttributes;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionReviewCodec.AdmissionResponse;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionReviewCodec.InvalidResponseException;
import kontiki.orchestrator.apiserver.health.ExcludedLatency;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.CurrentRequestId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one admission webhook and converts its response to API warnings and errors. Thread-safe.
 */
final class WebhookInvoker {
  /** Large enough for an object and its base64-encoded patch, with headroom. */
  static final long MAX_RESPONSE_BYTES = 8 << 20;

  /** The code in the metrics for a call without a valid response. */
  private static final int CALL_FAILED = 500;

  private static final Logger LOG = LoggerFactory.getLogger(WebhookInvoker.class);

  private final WebhookClient client;
  private final AdmissionWebhookMetrics metrics;
  private final String type;

  /**
   * @param type the label that distinguishes mutating and validating webhooks in the metrics
   */
  WebhookInvoker(WebhookClient client, AdmissionWebhookMetrics metrics, String type) {
    this.metrics = metrics;
    this.type = type;
    this.client = client;
  }

  /**
   * Returns the webhook's response, or null if the call failed and the failure policy is Ignore.
   *
   * @param attributes the request in the webhook's version
   * @throws StatusException if the call failed and the failure policy is Fail
   */
  @Nullable AdmissionResponse invoke(AdmissionWebhook webhook, VersionedAttributes attributes) {
    if (attributes.request().call().options().dryRun() && !webhook.supportsDryRun()) {
      throw ApiErrors.badRequest(
          "admission webhook \"" + webhook.name() + "\" does not support dry run");
    }
    long startNanos = System.nanoTime();
    int code = CALL_FAILED;
    boolean rejected = !webhook.failsOpen();
    try {
      AdmissionResponse response = call(webhook, attributes);
      if (response != null) {
        rejected = !response.allowed();
        code = rejected ? toStatusException(webhook, response.result()).code() : 200;
      }
      return response;
    } finally {
      String operation = attributes.request().operation().name();
      metrics.record(
          new AdmissionWebhookMetrics.Call(webhook.name(), type, operation, code, rejected),
          System.nanoTime() - startNanos);
      ExcludedLatency.addSince(startNanos);
    }
  }

  private @Nullable AdmissionResponse call(
      AdmissionWebhook webhook, VersionedAttributes attributes) {
    String uid = UUID.randomUUID().toString();
    JsonObject review =
        AdmissionReviewCodec.encodeRequest(webhook.reviewVersion(), uid, attributes);
    try {
      JsonObject response =
          client.post(
              webhook.target(),
              review,
              new WebhookClient.Limits(webhook.timeout(), MAX_RESPONSE_BYTES));
      return AdmissionReviewCodec.decodeResponse(response, webhook.reviewVersion(), uid);
    } catch (IOException e) {
      return applyFailurePolicy(webhook, "failed to call webhook: " + e.getMessage());
    } catch (InvalidResponseException e) {
      return applyFailurePolicy(webhook, "received invalid webhook response: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiErrors.unavailable("the API server is shutting down");
    }
  }

  private static @Nullable AdmissionResponse applyFailurePolicy(
      AdmissionWebhook webhook, String reason) {
    String problem = "failed calling webhook \"" + webhook.name() + "\": " + reason;
    LOG.warn("{} fails={}", problem, webhook.failsOpen() ? "open" : "closed");
    if (webhook.failsOpen()) {
      return null;
    }
    throw ApiErrors.internal(problem);
  }

  /**
   * Forwards the webhook's warnings, logs its audit annotations, and throws if it denied the
   * request. Must be called on the request's thread.
   */
  static void applyResponse(
      AdmissionWebhook webhook, AdmissionRequest request, AdmissionResponse response) {
    response.warnings().forEach(request.call()::warn);
    JsonObject annotations = response.annotations();
    if (annotations != null && !annotations.isEmpty()) {
      LOG.info(
          "audit request={} webhook={} annotations={}",
          CurrentRequestId.REQUEST_ID.orElse(""),
          webhook.name(),
          Json.writeText(annotations));
    }
    if (!response.allowed()) {
      throw toStatusException(webhook, response.result());
    }
  }

  /** Builds an error from the code, reason and message that the webhook returned, if any. */
  private static StatusException toStatusException(
      AdmissionWebhook webhook, @Nullable JsonObject result) {
    JsonObject status = result == null ? new JsonObject() : result;
    String reason = status.string("reason", "");
    String message = status.string("message", "");
    String denied = "admission webhook \"" + webhook.name() + "\" denied the request";
    String text =
        !message.isEmpty()
            ? denied + ": " + message
            : !reason.isEmpty() ? denied + ": " + reason : denied + " without explanation";
    long code = status.integer("code", 0);
    return new StatusException(
        code >= 400 && code <= 599 ? (int) code : 400,
        reason,
        text,
        status.objectOrEmpty("details"));
  }
}
