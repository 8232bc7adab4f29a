package kontiki.orchestrator.dashboard.change;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The part of an object that users write, as opposed to what changes by itself. Pure. */
public final class ObjectContent {
  /** The fingerprint of an object that does not exist. */
  public static final String ABSENT = "absent";

  private static final List<String> VOLATILE_METADATA =
      List.of("managedFields", "resourceVersion", "generation");

  /** The annotations that controllers rewrite. */
  static final List<String> CONTROLLER_ANNOTATIONS =
      List.of(
          "deployment.kubernetes.io/revision",
          "deprecated.daemonset.template.generation",
          "endpoints.kubernetes.io/last-change-trigger-time",
          "control-plane.alpha.kubernetes.io/leader");

  /** The fields that change each time an Event repeats. */
  private static final List<String> EVENT_COUNTERS =
      List.of("count", "lastTimestamp", "series", "deprecatedCount", "deprecatedLastTimestamp");

  private ObjectContent() {}

  /** Copies an object without its status, and without what the server and controllers rewrite. */
  static JsonObject of(JsonObject object) {
    JsonObject content = object.deepCopy();
    content.remove("status");
    JsonObject metadata = content.ensureObject("metadata");
    VOLATILE_METADATA.forEach(metadata::remove);
    JsonObject annotations = metadata.ensureObject("annotations");
    CONTROLLER_ANNOTATIONS.forEach(annotations::remove);
    if (annotations.isEmpty()) {
      metadata.remove("annotations");
    }
    switch (content.string("apiVersion", "") + " " + content.string("kind", "")) {
      case "coordination.k8s.io/v1 Lease" -> content.ensureObject("spec").remove("renewTime");
      case "v1 Event", "events.k8s.io/v1 Event" -> EVENT_COUNTERS.forEach(content::remove);
      default -> {
        // Other kinds report progress in their status.
      }
    }
    return content;
  }

  /**
   * Returns a hash of the object's UID and content. The object must have its apiVersion and kind.
   */
  public static String fingerprint(JsonObject object) {
    try {
      byte[] content = Json.write(sorted(of(object)));
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static @Nullable Object sorted(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      JsonObject copy = new JsonObject(object.size());
      object.keys().stream().sorted().forEach(key -> copy.append(key, sorted(object.get(key))));
      return copy;
    }
    if (value instanceof JsonArray list) {
      JsonArray copy = new JsonArray(list.size());
      list.forEach(item -> copy.append(sorted(item)));
      return copy;
    }
    return value;
  }
}
