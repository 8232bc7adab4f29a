package kontiki.orchestrator.api.patch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.patch.StrategicMergePatch.PatchSchema;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Merges and orders lists for strategic merge patches. */
final class StrategicListMerger {
  private StrategicListMerger() {}

  /** Returns a replacement list without the patch's nulls and directives. */
  static JsonArray stripDirectives(JsonArray patch) {
    JsonArray result = new JsonArray(patch.size());
    for (Object item : patch) {
      if (item instanceof JsonObject object) {
        if (!(object.size() == 1 && object.has(StrategicMergePatch.DIRECTIVE))) {
          result.append(withoutNulls(object));
        }
      } else {
        result.append(item);
      }
    }
    return result;
  }

  private static JsonObject withoutNulls(JsonObject object) {
    for (int i = object.size() - 1; i >= 0; i--) {
      Object value = object.valueAt(i);
      if (value == null) {
        object.removeAt(i);
      } else if (value instanceof JsonObject inner) {
        withoutNulls(inner);
      }
    }
    return object;
  }

  /**
   * Merges the patch's items into the original. Items with an existing key are updated. New items
   * precede those that the patch does not name, as in Kubernetes.
   */
  static JsonArray merge(
      PatchSchema items, @Nullable String mergeKey, JsonArray original, JsonArray patch) {
    boolean objects = patch.stream().anyMatch(JsonObject.class::isInstance);
    if (!objects) {
      return reorder(union(original, patch), original, patch, null);
    }
    if (mergeKey == null) {
      throw PatchException.failedMerge(
          "cannot merge lists without merge key for a list of objects");
    }
    JsonArray remaining = applyDeletions(mergeKey, original, patch);
    if (patch.objects().stream().anyMatch(StrategicListMerger::isReplaceDirective)) {
      // Use the list without merging, because a replacement list may contain duplicate keys.
      patch.removeIf(
          one -> one instanceof JsonObject item && item.has(StrategicMergePatch.DIRECTIVE));
      return stripDirectives(patch);
    }
    JsonArray before = JsonArray.copyOf(remaining);
    JsonArray order = new JsonArray(patch.size());
    Map<@Nullable Object, Integer> positions = indexByKey(remaining, mergeKey);
    for (Object item : patch) {
      if (!(item instanceof JsonObject object)) {
        throw PatchException.failedMerge("cannot merge different types");
      }
      if (!object.has(StrategicMergePatch.DIRECTIVE)) {
        order.append(object);
        mergeItem(items, mergeKey, remaining, positions, object);
      }
    }
    return reorder(remaining, before, order, mergeKey);
  }

  /** Returns the patch's items for a list that the object does not have yet. Keys may repeat. */
  static JsonArray create(PatchSchema items, JsonArray patch) {
    JsonArray result = new JsonArray(patch.size());
    for (Object item : patch) {
      if (!(item instanceof JsonObject object)) {
        result.append(item);
      } else if (!object.has(StrategicMergePatch.DIRECTIVE)) {
        result.append(StrategicMergePatch.mergeObject(items, new JsonObject(), object));
      }
    }
    return result;
  }

  /** Rejects a patch list whose items do not all occur, in order, in its $setElementOrder list. */
  static void checkOrder(JsonArray patch, JsonArray order, @Nullable String mergeKey) {
    int next = 0;
    for (Object item : patch) {
      if (item instanceof JsonObject object && object.has(StrategicMergePatch.DIRECTIVE)) {
        continue;
      }
      Object key = keyOf(item, mergeKey);
      while (next < order.size() && !Objects.equals(key, keyOf(order.get(next), mergeKey))) {
        next++;
      }
      if (!order.isEmpty() && next++ == order.size()) {
        throw PatchException.failedMerge(
            "The order in patch list doesn't match $setElementOrder list at "
                + Json.writeText(key));
      }
    }
  }

  private static JsonArray union(JsonArray original, JsonArray patch) {
    Set<@Nullable Object> union = new LinkedHashSet<>(original);
    union.addAll(patch);
    JsonArray list = new JsonArray(union.size());
    union.forEach(list::append);
    return list;
  }

  private static boolean isReplaceDirective(JsonObject item) {
    return "replace".equals(item.get(StrategicMergePatch.DIRECTIVE));
  }

  /** Applies the patch's delete directives to the original. */
  private static JsonArray applyDeletions(String mergeKey, JsonArray original, JsonArray patch) {
    Set<Object> deleted = new HashSet<>();
    for (JsonObject item : patch.objects()) {
      Object directive = item.get(StrategicMergePatch.DIRECTIVE);
      if (directive == null) {
        continue;
      }
      StrategicMergePatch.checkDirective(directive);
      switch (directive.toString()) {
        case "delete" -> {
          Object key = item.get(mergeKey);
          if (key == null) {
            throw missingMergeKey(mergeKey);
          }
          deleted.add(key);
        }
        case "replace" -> {}
        default ->
            throw PatchException.failedMerge("merging list cannot yet be specified in the patch");
      }
    }
    if (!deleted.isEmpty()) {
      original.removeIf(
          one -> one instanceof JsonObject object && deleted.contains(object.get(mergeKey)));
    }
    return original;
  }

  /**
   * @param positions the index of each key in the list, which this method keeps up to date
   */
  private static void mergeItem(
      PatchSchema items,
      String mergeKey,
      JsonArray list,
      Map<@Nullable Object, Integer> positions,
      JsonObject patch) {
    Object key = patch.get(mergeKey);
    if (key == null) {
      throw missingMergeKey(mergeKey);
    }
    Integer position = positions.get(key);
    if (position != null && list.get(position) instanceof JsonObject present) {
      list.set(position, StrategicMergePatch.mergeObject(items, present, patch));
    } else {
      positions.put(key, list.size());
      list.append(StrategicMergePatch.mergeObject(items, new JsonObject(), patch));
    }
  }

  private static PatchException missingMergeKey(String mergeKey) {
    return PatchException.failedMerge("map: map does not contain declared merge key: " + mergeKey);
  }

  /**
   * Orders a merged list. Items named in the patch follow the patch's order. The others keep their
   * original order and are interleaved by their original positions.
   */
  static JsonArray reorder(
      JsonArray merged, JsonArray before, JsonArray order, @Nullable String mergeKey) {
    Map<@Nullable Object, Integer> patchPositions = indexByKey(order, mergeKey);
    Map<@Nullable Object, Integer> originalPositions = indexByKey(before, mergeKey);
    JsonArray named = new JsonArray();
    JsonArray others = new JsonArray();
    for (Object item : merged) {
      (patchPositions.containsKey(keyOf(item, mergeKey)) ? named : others).append(item);
    }
    named.sort(Comparator.comparingInt(item -> positionOf(patchPositions, item, mergeKey)));
    others.sort(Comparator.comparingInt(item -> positionOf(originalPositions, item, mergeKey)));
    JsonArray result = new JsonArray(merged.size());
    int other = 0;
    for (Object item : named) {
      int position = positionOf(originalPositions, item, mergeKey);
      while (other < others.size()) {
        int otherPosition = positionOf(originalPositions, others.get(other), mergeKey);
        if (position < 0 || otherPosition < 0 || otherPosition > position) {
          break;
        }
        result.append(others.get(other++));
      }
      result.append(item);
    }
    result.addAll(others.subList(other, others.size()));
    return result;
  }

  /** Returns the index of the first occurrence of each key. */
  private static Map<@Nullable Object, Integer> indexByKey(
      JsonArray list, @Nullable String mergeKey) {
    Map<@Nullable Object, Integer> positions = new HashMap<>(list.size() * 2);
    for (int i = 0; i < list.size(); i++) {
      positions.putIfAbsent(keyOf(list.get(i), mergeKey), i);
    }
    return positions;
  }

  private static int positionOf(
      Map<@Nullable Object, Integer> positions, @Nullable Object item, @Nullable String mergeKey) {
    Integer position = positions.get(keyOf(item, mergeKey));
    return position == null ? -1 : position;
  }

  private static @Nullable Object keyOf(@Nullable Object item, @Nullable String mergeKey) {
    return mergeKey != null && item instanceof JsonObject object ? object.get(mergeKey) : item;
  }
}
