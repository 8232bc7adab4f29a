package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Replaces empty lists by null, as Kubernetes does by storing objects as protobuf. This is not a
 * default, because the client still owns a list that it sent empty.
 *
 * @param path the path of the innermost list; lists along the path are replaced too
 */
record EmptyListStrategy(List<String> path, boolean requiresResourceVersion)
    implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject object, Instant now) {
    replace(object, 0);
  }

  @Override
  public void prepareForUpdate(JsonObject object, JsonObject old) {
    replace(object, 0);
  }

  private void replace(@Nullable Object value, int depth) {
    if (value instanceof JsonArray list) {
      list.forEach(item -> replace(item, depth));
    } else if (value instanceof JsonObject object && depth < path.size()) {
      String key = path.get(depth);
      if (object.get(key) instanceof JsonArray list && list.isEmpty()) {
        object.put(key, null);
      }
      replace(object.get(key), depth + 1);
    }
  }
}
