package kontiki.node.setup.maintenance.backup.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * What became of the fields of an object that was sent to the API server. Pure.
 *
 * @param dropped the paths of the fields that the stored object lacks
 * @param changed the paths of the fields that have another value there
 */
record ObjectDiff(List<String> dropped, List<String> changed) {

  /** Ignores the fields that only the stored object has, such as defaults. */
  static ObjectDiff of(JsonObject sent, JsonObject stored) {
    ObjectDiff diff = new ObjectDiff(new ArrayList<>(), new ArrayList<>());
    sent.forEach((key, value) -> diff.compare(key, value, stored.get(key)));
    return diff;
  }

  private void compare(String path, @Nullable Object sent, @Nullable Object stored) {
    if (sent instanceof JsonObject fields && (stored == null || stored instanceof JsonObject)) {
      JsonObject others = stored instanceof JsonObject object ? object : new JsonObject();
      fields.forEach((key, value) -> compare(path + "." + key, value, others.get(key)));
    } else if (sent != null && !sent.equals(stored) && !sent.equals(new JsonArray())) {
      (stored == null ? dropped : changed).add(path);
    }
  }

  /** Returns the JSON merge patch that turns one object into another. */
  static JsonObject mergePatch(JsonObject from, JsonObject to) {
    JsonObject patch = new JsonObject();
    from.keys().stream().filter(key -> !to.has(key)).forEach(key -> patch.put(key, null));
    to.forEach((key, value) -> {
      if (!Objects.equals(value, from.get(key))) {
        patch.put(
            key,
            value instanceof JsonObject fields && from.get(key) instanceof JsonObject old
                ? mergePatch(old, fields)
                : JsonObject.deepCopyOf(value));
      }
    });
    return patch;
  }
}
