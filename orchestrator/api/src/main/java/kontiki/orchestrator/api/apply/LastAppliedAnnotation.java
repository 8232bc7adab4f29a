package kontiki.orchestrator.api.apply;

import java.nio.charset.StandardCharsets;
import kontiki.base.Internal;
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
@Internal
public final class LastAppliedAnnotation {
  public static final String KEY = "kubectl.kubernetes.io/last-applied-configuration";
  private static final String KUBECTL = "kubectl";

  /** The limit on the total size of an object's annotations. */
  private static final int MAX_ANNOTATION_BYTES = 256 * 1024;

  private LastAppliedAnnotation() {}

  /** Returns the last applied configuration, or null if absent or the manager is not kubectl. */
  public static @Nullable JsonObject of(@Nullable JsonObject live, String manager) {
    String text =
        live == null || !manager.equals(KUBECTL)
            ? null
            : live.stringAt("metadata", "annotations", KEY);
    if (text == null) {
      return null;
    }
    try {
      return Json.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST);
    } catch (TreeSyntaxException malformed) {
      return null;
    }
  }

  /** Replaces the annotation with the given configuration, or removes it if that is too large. */
  public static void update(JsonObject object, JsonObject config) {
    JsonObject applied = config.deepCopy();
    JsonObject appliedAnnotations = applied.objectAt("metadata", "annotations");
    if (appliedAnnotations != null) {
      appliedAnnotations.remove(KEY);
    }
    // Go escapes these characters, and kubectl compares the text.
    String text =
        Json.writeText(sortKeys(applied))
            .replace("<", "\\u003c")
            .replace(">", "\\u003e")
            .replace("&", "\\u0026");
    JsonObject annotations = object.ensureObject("metadata").ensureObject("annotations");
    annotations.put(KEY, text + "\n");
    long bytes =
        annotations.keys().stream()
            .mapToLong(key -> (key + annotations.get(key)).getBytes(StandardCharsets.UTF_8).length)
            .sum();
    if (bytes > MAX_ANNOTATION_BYTES) {
      annotations.remove(KEY);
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
