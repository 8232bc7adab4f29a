package kontiki.orchestrator.api.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.patch.StrategicMergePatch.PatchSchema;
import kontiki.orchestrator.api.schema.Merge;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Computes the patch of a client-side apply. It sets the fields of the modified object that differ
 * in the current one, and removes those that only the original has. Other fields of the current
 * object stay. Pure, but the result shares values with the modified object.
 */
public final class ThreeWayPatch {
  private ThreeWayPatch() {}

  /** Returns a strategic merge patch for this type, or a JSON merge patch if it is null. */
  public static JsonObject create(
      @Nullable StructType type, JsonObject original, JsonObject modified, JsonObject current) {
    return diff(
        type == null ? PatchSchema.UNKNOWN : PatchSchema.of(type),
        Merge.PLAIN,
        original,
        modified,
        current);
  }

  private static JsonObject diff(
      PatchSchema fields, Merge own, JsonObject original, JsonObject modified, JsonObject current) {
    JsonObject patch = new JsonObject();
    modified.forEach((key, value) -> {
      Schema schema = fields.field(key);
      Merge merge = schema == null ? Merge.PLAIN : schema.merge();
      if (value instanceof JsonObject wanted
          && current.get(key) instanceof JsonObject present
          && !merge.patchStrategies().contains("replace")) {
        JsonObject changes =
            diff(PatchSchema.of(schema), merge, original.objectOrEmpty(key), wanted, present);
        if (!changes.isEmpty()) {
          patch.put(key, changes);
        }
      } else if (value instanceof JsonArray wanted
          && current.get(key) instanceof JsonArray present
          && schema != null
          && merge.patchMerges()) {
        JsonArray before = original.get(key) instanceof JsonArray list ? list : new JsonArray();
        new ListDiff(key, schema, before, wanted, present).addTo(patch);
      } else if (!Json.equal(value, current.get(key))) {
        patch.put(key, value);
      }
    });
    original.keys().stream().filter(key -> !modified.has(key)).forEach(key -> patch.put(key, null));
    if (own.patchRetainsKeys()) {
      // The fields are alternatives, such as a volume's sources, so the others must be cleared.
      List<String> retained =
          modified.keys().stream().filter(key -> modified.get(key) != null).toList();
      if (!retained.isEmpty() && !(patch.isEmpty() && retained.containsAll(current.keys()))) {
        patch.put(StrategicMergePatch.RETAIN_KEYS, JsonArray.copyOf(retained));
      }
    }
    return patch;
  }

  /** The three versions of a list whose items are merged by their keys. */
  private record ListDiff(
      String name, Schema schema, JsonArray original, JsonArray modified, JsonArray current) {
    void addTo(JsonObject patch) {
      String mergeKey = schema.merge().patchKey();
      if (mergeKey == null) {
        addValuesTo(patch);
      } else if (!modified.stream()
          .allMatch(item -> item instanceof JsonObject one && one.get(mergeKey) != null)) {
        // The server rejects this, and says which item is invalid.
        patch.put(name, modified);
      } else {
        addObjectsTo(patch, mergeKey);
      }
    }

    private void addValuesTo(JsonObject patch) {
      JsonArray added = without(modified, current);
      JsonArray removed = without(original, modified);
      if (!added.isEmpty()) {
        patch.put(name, added);
      }
      if (!removed.isEmpty()) {
        patch.put(StrategicMergePatch.DELETE_PREFIX + name, removed);
      }
      if (!modified.isEmpty() && !modified.equals(current)) {
        patch.put(StrategicMergePatch.ORDER_PREFIX + name, modified);
      }
    }

    private void addObjectsTo(JsonObject patch, String mergeKey) {
      List<JsonObject> removed = new ArrayList<>(original.objects());
      List<JsonObject> unmatched = new ArrayList<>(current.objects());
      JsonArray items = new JsonArray();
      for (JsonObject wanted : modified.objects()) {
        Object key = wanted.get(mergeKey);
        JsonObject before = take(removed, mergeKey, key).orElseGet(JsonObject::new);
        Optional<JsonObject> present = take(unmatched, mergeKey, key);
        JsonObject changes =
            present
                .map(one ->
                    diff(PatchSchema.of(schema.element()), schema.merge(), before, wanted, one))
                .orElse(wanted);
        if (!changes.isEmpty()) {
          items.append(changes.deepCopy().put(mergeKey, key));
        }
      }
      for (JsonObject gone : removed) {
        var _ = take(unmatched, mergeKey, gone.get(mergeKey));
        items.append(
            JsonObject.of(StrategicMergePatch.DIRECTIVE, "delete", mergeKey, gone.get(mergeKey)));
      }
      JsonArray order = keys(modified, mergeKey);
      if (items.isEmpty() && order.equals(keys(current, mergeKey))) {
        return;
      }
      if (hasDuplicates(order) || hasDuplicates(keys(current, mergeKey))) {
        // Ports 53/TCP and 53/UDP have the same key, so a merge would change or delete both.
        items = JsonArray.copyOf(modified);
        items.addAll(unmatched);
        items.append(JsonObject.of(StrategicMergePatch.DIRECTIVE, "replace"));
      } else if (!order.isEmpty()) {
        patch.put(StrategicMergePatch.ORDER_PREFIX + name, order);
      }
      if (!items.isEmpty()) {
        patch.put(name, items);
      }
    }
  }

  /** Removes and returns the first item with this key. */
  private static Optional<JsonObject> take(
      List<JsonObject> items, String mergeKey, @Nullable Object key) {
    Optional<JsonObject> found =
        items.stream().filter(item -> Json.equal(key, item.get(mergeKey))).findFirst();
    found.ifPresent(items::remove);
    return found;
  }

  private static JsonArray keys(JsonArray items, String mergeKey) {
    return JsonArray.copyOf(
        items.objects().stream().map(item -> JsonObject.of(mergeKey, item.get(mergeKey))).toList());
  }

  private static boolean hasDuplicates(JsonArray values) {
    return values.stream().distinct().count() < values.size();
  }

  private static JsonArray without(JsonArray values, JsonArray excluded) {
    return JsonArray.copyOf(values.stream().filter(value -> !excluded.contains(value)).toList());
  }
}
