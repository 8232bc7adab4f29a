package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.schema.Canonical;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * The annotation in which client-side {@code kubectl apply} records the applied configuration. The
 * server treats its fields as owned by kubectl and keeps it up to date, so that users can switch
 * between client-side and server-side apply.
 */
final class LastAppliedAnnotation {
  private static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
  private static final String KUBECTL = "kubectl";

  /** The limit on the total size of an object's annotations. */
  private static final int MAX_ANNOTATION_BYTES = 256 * 1024;

  private LastAppliedAnnotation() {}

  /** Returns the last applied configuration, or null if absent or the manager is not kubectl. */
  static @Nullable JsonObject of(@Nullable JsonObject live, String manager) {
    String text =
        live == null || !manager.equals(KUBECTL)
            ? null
            : live.stringAt("metadata", "annotations", ANNOTATION);
    if (text == null) {
      return null;
    }
    try {
      return Json.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST);
    } catch (TreeSyntaxException malformed) {
      return null;
    }
  }

  /** Replaces the annotation with the given configuration. */
  static void update(JsonObject object, JsonObject config) {
    JsonObject annotations = ObjectMetadataAccessor.of(object).ensureObject("annotations");
    JsonObject applied = config.deepCopy();
    JsonObject appliedAnnotations = ObjectMetadataAccessor.of(applied).object("annotations");
    if (appliedAnnotations != null) {
      appliedAnnotations.remove(ANNOTATION);
    }
    String text = Json.writeText(sortKeys(applied)) + "\n";
    if (text.length() > MAX_ANNOTATION_BYTES) {
      annotations.remove(ANNOTATION);
    } else {
      annotations.put(ANNOTATION, text);
    }
  }

  /** Returns the value with the keys of all its objects sorted, as kubectl writes them. */
  private static @Nullable Object sortKeys(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      JsonObject copy = new JsonObject(object.size());
      Canonical.sorted(object).forEach((key, child) -> copy.append(key, sortKeys(child)));
      return copy;
    }
    if (value instanceof JsonArray items) {
      JsonArray copy = new JsonArray(items.size());
      items.forEach(item -> copy.append(sortKeys(item)));
      return copy;
    }
    return value;
  }
}
