package kontiki.orchestrator.controllers.history;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import kontiki.orchestrator.api.schema.Canonical;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.controllers.pod.CanonicalTemplates;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data of a ControllerRevision: a patch that restores a pod template.
 * kube-controller-manager compares it byte for byte with its own, and replaces all pods if it
 * differs. So keys are sorted and characters are escaped as Go does it. Pure.
 */
final class RevisionData {
  /** The directive that makes the patch replace the whole template. */
  static final String PATCH = "$patch";

  private RevisionData() {}

  static String of(PodTemplateSpec template) {
    JsonObject body = CanonicalTemplates.of(template);
    body.put(PATCH, "replace");
    return Json.writeText(JsonObject.of("spec", JsonObject.of("template", sorted(body))));
  }

  /** Rewrites a JSON document with Go's escapes. Keys keep their order. */
  static String withGoEscapes(byte[] json) {
    return Json.writeText(Json.parse(json));
  }

  private static @Nullable Object sorted(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      JsonObject copy = new JsonObject(object.size());
      object.forEach((key, child) -> copy.append(key, sorted(child)));
      return Canonical.sorted(copy);
    }
    if (value instanceof List<?> items) {
      JsonArray copy = new JsonArray(items.size());
      items.forEach(item -> copy.append(sorted(item)));
      return copy;
    }
    return value;
  }
}
