package kontiki.orchestrator.apiserver.audit;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/**
 * A raw request or response body, parsed only when it is logged. Tokens in TokenRequests and
 * TokenReviews are redacted so that readers of the log cannot use them.
 */
record AuditBody(String contentType, byte[] bytes) {
  static final AuditBody NONE = new AuditBody("", new byte[0]);

  private static final String REDACTED = "REDACTED";

  /** Returns whether the event is for a TokenRequest or a TokenReview. */
  private static boolean isTokenRequestOrReview(JsonObject event) {
    String resource = event.stringAt("objectRef", "resource");
    return "tokenreviews".equals(resource)
        || "token".equals(event.stringAt("objectRef", "subresource"));
  }

  void addTo(JsonObject event, String key, boolean omitManagedFields) {
    if (bytes.length == 0) {
      return;
    }
    Object body = read();
    if (body instanceof JsonObject object) {
      if (isTokenRequestOrReview(event)) {
        redact(object);
      }
      if (omitManagedFields) {
        dropManagedFields(object);
        object.objects("items").forEach(AuditBody::dropManagedFields);
      }
    }
    event.putUnlessNull(key, body);
  }

  private @Nullable Object read() {
    try {
      if (KubernetesProtobuf.matches(bytes)) {
        return KubernetesProtobuf.decode(bytes);
      }
      return contentType.contains("yaml")
          ? Yaml.parseObject(bytes, JsonLimits.REQUEST, field -> {})
          : Json.parse(bytes, JsonLimits.TRUSTED);
    } catch (TreeSyntaxException e) {
      // A malformed body was rejected, which the event's status records.
      return null;
    }
  }

  private static void redact(JsonObject object) {
    for (String part : List.of("spec", "status")) {
      JsonObject inner = object.object(part);
      if (inner != null && inner.has("token")) {
        inner.put("token", REDACTED);
      }
    }
  }

  private static void dropManagedFields(JsonObject object) {
    JsonObject metadata = object.object("metadata");
    if (metadata != null) {
      metadata.remove("managedFields");
    }
  }
}
