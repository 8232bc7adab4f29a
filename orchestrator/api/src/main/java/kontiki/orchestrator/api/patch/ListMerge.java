package kontiki.orchestrator.api.patch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.patch.StrategicMergePatch.Shape;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Merges and orders lists for strategic merge patches. */
final class ListMerge {
  private ListMerge() {}

  /** Returns a replacement list without the patch's nulls and directives. */
  static JsonArray plain(JsonArray patch) {
    JsonArray plain = new JsonArray(patch.size());
    for (Object item : patch) {
      if (item instanceof JsonObject object) {
        if (!(object.size() == 1 && object.has(StrategicMergePatch.DIRECTIVE))) {
          plain.append(withoutNulls(object));
        }
      } else {
        plain.append(item);
      }
    }
    return plain;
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
   * Merges the patch's items into the original. Items with an existing key are updated, and the
   * others are appended.
   */
  static JsonArray merged(
      Shape items, @Nullable String mergeKey, JsonArray original, JsonArray patch) {
    boolean objects = patch.stream().anyMatch(JsonObject.class::isInstance);
    if (!objects) {
      return union(original, patch);
    }
    if (mergeKey == null) {
      throw PatchException.malformed("cannot merge lists without merge key for a list of objects");
    }
    JsonArray left = directed(mergeKey, original, patch);
    if (patch.objects().stream().anyMatch(ListMerge::replaces)) {
      // Use the list without merging, because a replacement list may contain duplicate keys.
      patch.removeIf(
          one -> one instanceof JsonObject item && item.has(StrategicMergePatch.DIRECTIVE));
      return plain(patch);
    }
    Map<@Nullable Object, Integer> places = places(left, mergeKey);
    for (Object item : patch) {
      if (!(item instanceof JsonObject object)) {
        throw PatchException.malformed("cannot merge different types");
      }
      if (!object.has(StrategicMergePatch.DIRECTIVE)) {
        mergeItem(items, mergeKey, left, places, object);
      }
    }
    return left;
  }

  private static JsonArray union(JsonArray original, JsonArray patch) {
    Set<@Nullable Object> union = new LinkedHashSet<>(original);
    union.addAll(patch);
    JsonArray list = new JsonArray(union.size());
    union.forEach(list::append);
    return list;
  }

  private static boolean replaces(JsonObject item) {
    return "replace".equals(item.get(StrategicMergePatch.DIRECTIVE));
  }

  /** Applies the patch's delete directives to the original. */
  private static JsonArray directed(String mergeKey, JsonArray original, JsonArray patch) {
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
            throw noKey(mergeKey);
          }
          deleted.add(key);
        }
        case "replace" -> {}
        default ->
            throw PatchException.malformed("merging list cannot yet be specified in the patch");
      }
    }
    if (!deleted.isEmpty()) {
      original.removeIf(
          one -> one instanceof JsonObject object && deleted.contains(object.get(mergeKey)));
    }
    return original;
  }

  /**
   * @param places the index of each key in the list, which this method keeps up to date
   */
  private static void mergeItem(
      Shape items,
      String mergeKey,
      JsonArray list,
      Map<@Nullable Object, Integer> places,
      JsonObject patch) {
    Object key = patch.get(mergeKey);
    if (key == null) {
      throw noKey(mergeKey);
    }
    Integer place = places.get(key);
    if (place != null && list.get(place) instanceof JsonObject present) {
      list.set(place, StrategicMergePatch.merged(items, present, patch));
    } else {
      places.put(key, list.size());
      list.append(StrategicMergePatch.merged(items, new JsonObject(), patch));
    }
  }

  private static PatchException noKey(String mergeKey) {
    return PatchException.malformed("map: map does not contain declared merge key: " + mergeKey);
  }

  /**
   * Orders a merged list. Items named in the patch follow the patch's order. The others keep their
   * original order and are interleaved by their original positions.
   */
  static JsonArray ordered(
      JsonArray merged, JsonArray before, JsonArray order, @Nullable String mergeKey) {
    Map<@Nullable Object, Integer> wanted = places(order, mergeKey);
    Map<@Nullable Object, Integer> known = places(before, mergeKey);
    JsonArray named = new JsonArray();
    JsonArray others = new JsonArray();
    for (Object item : merged) {
      (wanted.containsKey(keyOf(item, mergeKey)) ? named : others).append(item);
    }
    named.sort(Comparator.comparingInt(item -> place(wanted, item, mergeKey)));
    others.sort(Comparator.comparingInt(item -> place(known, item, mergeKey)));
    JsonArray woven = new JsonArray(merged.size());
    int other = 0;
    for (Object item : named) {
      int place = place(known, item, mergeKey);
      while (other < others.size()) {
        int otherPlace = place(known, others.get(other), mergeKey);
        if (place < 0 || otherPlace < 0 || otherPlace > place) {
          break;
        }
        woven.append(others.get(other++));
      }
      woven.append(item);
    }
    woven.addAll(others.subList(other, others.size()));
    return woven;
  }

  /** Returns the index of the first occurrence of each key. */
  private static Map<@Nullable Object, Integer> places(JsonArray list, @Nullable String mergeKey) {
    Map<@Nullable Object, Integer> places = new HashMap<>(list.size() * 2);
    for (int i = 0; i < list.size(); i++) {
      places.putIfAbsent(keyOf(list.get(i), mergeKey), i);
    }
    return places;
  }

  private static int place(
      Map<@Nullable Object, Integer> places, @Nullable Object item, @Nullable String mergeKey) {
    Integer place = places.get(keyOf(item, mergeKey));
    return place == null ? -1 : place;
  }

  private static @Nullable Object keyOf(@Nullable Object item, @Nullable String mergeKey) {
    return mergeKey != null && item instanceof JsonObject object ? object.get(mergeKey) : item;
  }
}
