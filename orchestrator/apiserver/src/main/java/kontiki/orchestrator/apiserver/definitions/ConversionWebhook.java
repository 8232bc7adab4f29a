package kontiki.orchestrator.apiserver.definitions;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.custom.VersionConverter;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Converts custom resources by sending an {@code apiextensions.k8s.io ConversionReview} to a
 * webhook. The webhook must not change an object's identity, and its metadata changes are limited
 * to labels and annotations. Thread-safe.
 *
 * @param reviewVersion the ConversionReview version that the webhook accepts
 */
record ConversionWebhook(WebhookEndpoint target, String reviewVersion, WebhookClient client)
    implements VersionConverter {
  private static final String REVIEW = "apiextensions.k8s.io/";
  private static final List<String> IDENTITY_FIELDS = List.of("name", "namespace", "uid");
  private static final List<String> MUTABLE_METADATA = List.of("labels", "annotations");

  /** Sized for converting a whole list. */
  private static final WebhookClient.Limits LIMITS =
      new WebhookClient.Limits(Duration.ofSeconds(30), 256L << 20);

  /** Parses the webhook field of a CRD's {@code spec.conversion}. */
  static ConversionWebhook of(JsonObject webhook, WebhookClient client) {
    String version =
        webhook.strings("conversionReviewVersions").stream()
            .filter(each -> each.equals("v1") || each.equals("v1beta1"))
            .findFirst()
            .orElse("v1");
    return new ConversionWebhook(
        WebhookEndpoint.of(webhook.ensureObject("clientConfig")), version, client);
  }

  @Override
  public List<JsonObject> convert(List<JsonObject> objects, String apiVersion) {
    String uid = UUID.randomUUID().toString();
    JsonObject request =
        JsonObject.of("uid", uid, "desiredAPIVersion", apiVersion, "objects", objects);
    JsonObject review =
        JsonObject.of(
            "kind", "ConversionReview", "apiVersion", REVIEW + reviewVersion, "request", request);
    try {
      List<JsonObject> converted = read(client.post(target, review, LIMITS), uid);
      if (converted.size() != objects.size()) {
        throw failure(
            objects.getFirst(),
            "returned " + converted.size() + " objects, expected " + objects.size());
      }
      List<JsonObject> checked = new ArrayList<>(objects.size());
      for (int i = 0; i < objects.size(); i++) {
        checked.add(validateConverted(objects.get(i), converted.get(i), apiVersion, i));
      }
      return checked;
    } catch (IOException e) {
      throw failure(objects.getFirst(), "failed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiErrors.unavailable("the API server is shutting down");
    }
  }

  private List<JsonObject> read(JsonObject review, String uid) throws IOException {
    JsonObject response = review.object("response");
    if (response == null) {
      throw new IOException("no response provided");
    }
    if (reviewVersion.equals("v1") && !response.string("uid", "").equals(uid)) {
      throw new IOException(
          "expected response.uid=\"" + uid + "\", got " + Json.writeText(response.get("uid")));
    }
    JsonObject result = response.ensureObject("result");
    String status = result.string("status", "");
    if (!status.equals("Success")) {
      String message = result.string("message", "");
      throw new IOException(
          message.isEmpty()
              ? "response.result.status was '" + status + "', not 'Success'"
              : message);
    }
    return response.objects("convertedObjects");
  }

  private static JsonObject validateConverted(
      JsonObject object, JsonObject converted, String apiVersion, int index) {
    String problem = problem(object, converted, apiVersion);
    if (!problem.isEmpty()) {
      throw failure(object, "returned invalid converted object at index " + index + ": " + problem);
    }
    JsonObject metadata = object.ensureObject("metadata").deepCopy();
    JsonObject changed = converted.ensureObject("metadata");
    for (String key : MUTABLE_METADATA) {
      metadata.remove(key);
      if (changed.object(key) != null) {
        metadata.put(key, changed.get(key));
      }
    }
    return converted.put("metadata", metadata);
  }

  private static String problem(JsonObject object, JsonObject converted, String apiVersion) {
    if (!converted.string("apiVersion", "").equals(apiVersion)) {
      return "invalid groupVersion (expected %s, received %s)"
          .formatted(apiVersion, converted.string("apiVersion", ""));
    }
    if (!converted.string("kind", "").equals(object.string("kind", ""))) {
      return "invalid kind (expected %s, received %s)"
          .formatted(object.string("kind", ""), converted.string("kind", ""));
    }
    for (String key : IDENTITY_FIELDS) {
      String before = object.ensureObject("metadata").string(key, "");
      String after = converted.ensureObject("metadata").string(key, "");
      if (!before.equals(after)) {
        String label = key.equals("uid") ? "UID" : key;
        return "must have the same " + label + ": " + before + " != " + after;
      }
    }
    return "";
  }

  /** Returns a 500 error without a reason, as Kubernetes does. */
  private static StatusException failure(JsonObject object, String detail) {
    GroupVersion version = GroupVersion.parse(object.string("apiVersion", ""));
    String kind = version.apiVersion() + ", Kind=" + object.string("kind", "");
    return new StatusException(500, "", "conversion webhook for " + kind + " " + detail);
  }
}
