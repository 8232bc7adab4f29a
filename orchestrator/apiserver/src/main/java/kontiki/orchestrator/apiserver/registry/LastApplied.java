package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * The annotation in which client-side {@code kubectl apply} records the applied configuration. The
 * server treats its fields as owned by kubectl and keeps it up to date, so that users can switch
 * between client-side and server-side apply.
 */
final class LastApplied {
  private static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
  private static final String KUBECTL = "kubectl";

  /** The limit on the total size of an object's annotations. */
  private static final int MOST_BYTES = 256 * 1024;

  private LastApplied() {}

  /**
   * Returns the last applied configuration, or null if there is none or the manager is not kubectl.
   */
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
    } catch (TreeSyntaxException changedByHand) {
      return null;
    }
  }

  /** Replaces the annotation with the given configuration. */
  static void note(JsonObject object, JsonObject config) {
    JsonObject annotations = ObjectMeta.of(object).ensureObject("annotations");
    JsonObject noted = config.deepCopy();
    JsonObject own = ObjectMeta.of(noted).object("annotations");
    if (own != null) {
      own.remove(ANNOTATION);
    }
    String text = Json.writeText(noted) + "\n";
    if (text.length() > MOST_BYTES) {
      annotations.remove(ANNOTATION);
    } else {
      annotations.put(ANNOTATION, text);
    }
  }
}
