package kontiki.orchestrator.api.patch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
  /** How to patch a list in which items share a merge key, such as the ports 53/TCP and 53/UDP. */
  public enum RepeatedKeys {
    /**
     * Sends kubectl's patch. The server merges each change into the first item with its key, and a
     * deletion removes all items with its key, so the result may differ from the modified object.
     */
    MERGE,
    /** Replaces the list with the modified one. */
    REPLACE
  }

  private final RepeatedKeys repeatedKeys;

  public ThreeWayPatch(RepeatedKeys repeatedKeys) {
    this.repeatedKeys = repeatedKeys;
  }

  /** Returns a strategic merge patch for this type, or a JSON merge patch if it is null. */
  public JsonObject create(
      @Nullable StructType type, JsonObject original, JsonObject modified, JsonObject current) {
    return diff(
        type == null ? PatchSchema.UNKNOWN : PatchSchema.of(type),
        Merge.PLAIN,
        original,
        modified,
        current);
  }

  private JsonObject diff(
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
        new ListDiff(this, key, schema, before, wanted, present).addTo(patch);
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
      ThreeWayPatch parent,
      String name,
      Schema schema,
      JsonArray original,
      JsonArray modified,
      JsonArray current) {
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
      JsonArray items = new JsonArray();
      JsonArray order = keys(modified, mergeKey);
      Set<@Nullable Object> all = new LinkedHashSet<>();
      modified.objects().forEach(item -> all.add(item.get(mergeKey)));
      original.objects().forEach(item -> all.add(item.get(mergeKey)));
      for (Object key : all) {
        itemPatches(mergeKey, key)
            .forEach(item -> items.append(item.deepCopy().put(mergeKey, key)));
      }
      if (items.isEmpty() && order.equals(keys(current, mergeKey))) {
        return;
      }
      if (parent.repeatedKeys == RepeatedKeys.REPLACE
          && (hasDuplicates(order) || hasDuplicates(keys(current, mergeKey)))) {
        items.clear();
        items.addAll(modified);
        items.append(JsonObject.of(StrategicMergePatch.DIRECTIVE, "replace"));
      } else if (!order.isEmpty()) {
        patch.put(StrategicMergePatch.ORDER_PREFIX + name, order);
      }
      if (!items.isEmpty()) {
        patch.put(name, items);
      }
    }

    /** Returns the patches for the items that have one key. */
    private List<JsonObject> itemPatches(String mergeKey, @Nullable Object key) {
      List<JsonObject> before = lastFirst(original, mergeKey, key);
      List<JsonObject> wanted = lastFirst(modified, mergeKey, key);
      List<JsonObject> present = lastFirst(current, mergeKey, key);
      if (before.size() == 1 && wanted.size() == 1 && present.size() == 1) {
        JsonObject changes = diff(before.getFirst(), wanted.getFirst(), present.getFirst());
        return changes.isEmpty() ? List.of() : List.of(changes);
      }
      List<JsonObject> changes = new ArrayList<>();
      for (int i = 0; i < wanted.size(); i++) {
        JsonObject item = wanted.get(i);
        changes.add(i < present.size() ? diff(item, item, present.get(i)) : item);
      }
      List<JsonObject> deletions = new ArrayList<>();
      for (int i = 0; i < before.size(); i++) {
        if (i >= wanted.size()) {
          deletions.add(JsonObject.of(StrategicMergePatch.DIRECTIVE, "delete"));
        } else if (!present.isEmpty()) {
          deletions.add(diff(before.get(i), wanted.get(i), wanted.get(i)));
        }
      }
      changes.removeIf(JsonObject::isEmpty);
      deletions.removeIf(JsonObject::isEmpty);
      if (deletions.isEmpty()) {
        return changes;
      }
      // kubectl puts all changes into the first deletion, even if that deletes the whole item.
      changes.forEach(change -> overlay(deletions.getFirst(), change));
      return deletions;
    }

    private JsonObject diff(JsonObject before, JsonObject wanted, JsonObject present) {
      return parent.diff(PatchSchema.of(schema.element()), schema.merge(), before, wanted, present);
    }
  }

  /** Returns the items with this key in the order in which kubectl pairs them up. */
  private static List<JsonObject> lastFirst(
      JsonArray items, String mergeKey, @Nullable Object key) {
    return items.objects().reversed().stream()
        .filter(item -> Json.equal(key, item.get(mergeKey)))
        .toList();
  }

  /** Copies the fields of one patch into another, including the nulls. */
  private static void overlay(JsonObject target, JsonObject patch) {
    patch
        .deepCopy()
        .forEach((key, value) -> {
          if (value instanceof JsonObject inner && target.get(key) instanceof JsonObject existing) {
            overlay(existing, inner);
          } else {
            target.put(key, value);
          }
        });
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
