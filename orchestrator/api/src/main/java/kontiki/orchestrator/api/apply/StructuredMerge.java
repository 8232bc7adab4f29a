package kontiki.orchestrator.api.apply;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Merges a configuration into an object, and removes paths from an object. Arguments are never
 * modified.
 */
final class StructuredMerge {
  private StructuredMerge() {}

  /** Returns the live object merged with the configuration. */
  static JsonObject merged(Shape shape, JsonObject live, JsonObject config) {
    JsonObject result = new JsonObject(live.size() + 2);
    live.forEach((key, value) -> result.append(key, JsonObject.deepCopyOf(value)));
    for (int i = 0; i < config.size(); i++) {
      String key = config.keyAt(i);
      result.put(key, value(shape.child(key), live.get(key), config.valueAt(i)));
    }
    return result;
  }

  private static @Nullable Object value(
      Shape shape, @Nullable Object live, @Nullable Object config) {
    Shape.Form form = shape.form(config, live);
    if (config == null && form != Shape.Form.LEAF) {
      // An empty block in a manifest specifies no fields, so the fields of other managers are kept.
      return JsonObject.deepCopyOf(live);
    }
    return switch (form) {
      case LEAF -> JsonObject.deepCopyOf(config);
      case FIELDS ->
          config instanceof JsonObject wanted
              ? merged(shape, live instanceof JsonObject there ? there : new JsonObject(), wanted)
              : JsonObject.deepCopyOf(config);
      case SET, LIST ->
          config instanceof JsonArray wanted
              ? items(shape, live instanceof JsonArray there ? there : new JsonArray(), wanted)
              : JsonObject.deepCopyOf(config);
    };
  }

  /**
   * Merges two lists. Items of the configuration keep its order, and live-only items are
   * interleaved.
   */
  private static JsonArray items(Shape shape, JsonArray live, JsonArray config) {
    Map<String, Integer> places = new LinkedHashMap<>();
    for (int i = 0; i < live.size(); i++) {
      places.put(shape.step(live.get(i)), i);
    }
    Set<String> wanted = new HashSet<>();
    for (Object item : config) {
      wanted.add(shape.step(item));
    }
    JsonArray result = new JsonArray(live.size() + config.size());
    int next = 0;
    for (Object item : config) {
      Integer place = places.get(shape.step(item));
      while (place != null && next < place) {
        addUnwanted(shape, live.get(next++), wanted, result);
      }
      next = place == null ? next : Math.max(next, place + 1);
      result.append(value(shape.item(), place == null ? null : live.get(place), item));
    }
    while (next < live.size()) {
      addUnwanted(shape, live.get(next++), wanted, result);
    }
    return result;
  }

  private static void addUnwanted(Shape shape, Object item, Set<String> wanted, JsonArray result) {
    if (!wanted.contains(shape.step(item))) {
      result.append(JsonObject.deepCopyOf(item));
    }
  }

  /** Returns the object without the given fields and their contents. */
  static JsonObject dropped(JsonObject object, FieldSet paths) {
    JsonObject result = new JsonObject(object.size());
    for (int i = 0; i < object.size(); i++) {
      String step = "f:" + object.keyAt(i);
      Object value = object.valueAt(i);
      FieldSet below = paths.under(step);
      if (!paths.has(step)) {
        result.append(
            object.keyAt(i),
            below != null && value instanceof JsonObject inner
                ? dropped(inner, below)
                : JsonObject.deepCopyOf(value));
      }
    }
    return result;
  }

  /**
   * Returns the object without the paths that are in {@code paths} but not in {@code retained}. A
   * path is removed with everything below it, unless part of that is retained. A field that the
   * schema declares counts as owned if anything inside it is owned.
   */
  static JsonObject without(Shape shape, JsonObject object, FieldSet paths, FieldSet kept) {
    JsonObject result = new JsonObject(object.size());
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      String step = "f:" + key;
      Object value = object.valueAt(i);
      boolean owned = paths.has(step) || shape.names(key) && paths.touches(step);
      if (!paths.touches(step)) {
        result.append(key, JsonObject.deepCopyOf(value));
      } else if (!owned || kept.touches(step)) {
        result.append(key, inside(shape.child(key), value, step, paths, kept));
      }
    }
    return result;
  }

  private static @Nullable Object inside(
      Shape shape, @Nullable Object value, String step, FieldSet paths, FieldSet kept) {
    FieldSet below = paths.under(step);
    FieldSet keptBelow = kept.under(step);
    if (below == null) {
      return JsonObject.deepCopyOf(value);
    }
    FieldSet keep = keptBelow == null ? new FieldSet() : keptBelow;
    return switch (shape.form(value, value)) {
      case LEAF -> JsonObject.deepCopyOf(value);
      case FIELDS ->
          value instanceof JsonObject object ? without(shape, object, below, keep) : value;
      case SET, LIST ->
          value instanceof JsonArray items ? withoutItems(shape, items, below, keep) : value;
    };
  }

  private static JsonArray withoutItems(
      Shape shape, JsonArray items, FieldSet paths, FieldSet kept) {
    JsonArray result = new JsonArray(items.size());
    for (Object item : items) {
      String step = shape.step(item);
      if (!paths.touches(step)) {
        result.append(JsonObject.deepCopyOf(item));
      } else if (!paths.has(step) || kept.touches(step)) {
        result.append(inside(shape.item(), item, step, paths, kept));
      }
    }
    return result;
  }
}
