package kontiki.orchestrator.api.apply;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Merges a configuration into an object and removes paths. Never modifies its arguments. */
final class StructuredMerge {
  private StructuredMerge() {}

  /** Returns the live object merged with the configuration. */
  static JsonObject merge(MergeSchema shape, JsonObject live, JsonObject config) {
    JsonObject result = new JsonObject(live.size() + 2);
    live.forEach((key, value) -> result.append(key, JsonObject.deepCopyOf(value)));
    for (int i = 0; i < config.size(); i++) {
      String key = config.keyAt(i);
      result.put(key, mergeValue(shape.child(key), live.get(key), config.valueAt(i)));
    }
    return result;
  }

  private static @Nullable Object mergeValue(
      MergeSchema shape, @Nullable Object live, @Nullable Object config) {
    MergeSchema.Granularity form = shape.granularity(config, live);
    if (config == null && form != MergeSchema.Granularity.LEAF) {
      // An empty block in a manifest specifies no fields, so the fields of other managers are kept.
      return JsonObject.deepCopyOf(live);
    }
    return switch (form) {
      case LEAF -> JsonObject.deepCopyOf(config);
      case FIELDS ->
          config instanceof JsonObject applied
              ? merge(
                  shape, live instanceof JsonObject existing ? existing : new JsonObject(), applied)
              : JsonObject.deepCopyOf(config);
      case SET, LIST ->
          config instanceof JsonArray applied
              ? mergeItems(
                  shape, live instanceof JsonArray existing ? existing : new JsonArray(), applied)
              : JsonObject.deepCopyOf(config);
    };
  }

  /**
   * Merges two lists in the configuration's order. A live-only item stays ahead of the next item
   * that both lists have, so new items follow the existing ones.
   */
  private static JsonArray mergeItems(MergeSchema shape, JsonArray live, JsonArray config) {
    Map<String, List<Object>> existing = shape.groupItems(live);
    List<String> steps = config.stream().map(shape::pathElement).toList();
    Set<String> applied = new HashSet<>(steps);
    Deque<String> shared = new ArrayDeque<>(steps.stream().filter(existing::containsKey).toList());
    JsonArray result = new JsonArray(live.size() + config.size());
    int next = 0;
    for (int i = 0; i < config.size(); i++) {
      while (next < live.size() && !shape.pathElement(live.get(next)).equals(shared.peek())) {
        addIfLiveOnly(shape, live.get(next++), applied, result);
      }
      List<Object> matches = existing.getOrDefault(steps.get(i), List.of());
      if (!matches.isEmpty()) {
        shared.remove();
        next++;
      }
      // Live items that share a key are all replaced by the applied item.
      Object base = matches.size() == 1 ? matches.getFirst() : null;
      result.append(mergeValue(shape.item(), base, config.get(i)));
    }
    while (next < live.size()) {
      addIfLiveOnly(shape, live.get(next++), applied, result);
    }
    return result;
  }

  private static void addIfLiveOnly(
      MergeSchema shape, Object item, Set<String> applied, JsonArray result) {
    if (!applied.contains(shape.pathElement(item))) {
      result.append(JsonObject.deepCopyOf(item));
    }
  }

  /** Returns the object without the given fields and their contents. */
  static JsonObject dropPaths(JsonObject object, FieldSet paths) {
    JsonObject result = new JsonObject(object.size());
    for (int i = 0; i < object.size(); i++) {
      String step = "f:" + object.keyAt(i);
      Object value = object.valueAt(i);
      FieldSet below = paths.withPrefix(step);
      if (!paths.has(step)) {
        result.append(
            object.keyAt(i),
            below != null && value instanceof JsonObject inner
                ? dropPaths(inner, below)
                : JsonObject.deepCopyOf(value));
      }
    }
    return result;
  }

  /**
   * Returns the object without the paths that are in {@code paths} but not in {@code retained}. A
   * field is removed with everything below it, unless part of that is retained. A field that the
   * schema declares counts as owned if anything inside it is owned.
   */
  static JsonObject prune(MergeSchema shape, JsonObject object, FieldSet paths, FieldSet retained) {
    JsonObject result = new JsonObject(object.size());
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      String step = "f:" + key;
      Object value = object.valueAt(i);
      boolean owned = paths.has(step) || shape.declaresField(key) && paths.hasPrefix(step);
      if (!paths.hasPrefix(step)) {
        result.append(key, JsonObject.deepCopyOf(value));
      } else if (!owned || retained.hasPrefix(step)) {
        result.append(key, pruneValue(shape.child(key), value, step, paths, retained));
      }
    }
    return result;
  }

  private static @Nullable Object pruneValue(
      MergeSchema shape, @Nullable Object value, String step, FieldSet paths, FieldSet retained) {
    FieldSet below = paths.withPrefix(step);
    FieldSet retainedBelow = retained.withPrefix(step);
    if (below == null) {
      return JsonObject.deepCopyOf(value);
    }
    FieldSet keep = retainedBelow == null ? new FieldSet() : retainedBelow;
    return switch (shape.granularity(value, value)) {
      case LEAF -> JsonObject.deepCopyOf(value);
      case FIELDS -> value instanceof JsonObject object ? prune(shape, object, below, keep) : value;
      case SET, LIST ->
          value instanceof JsonArray items ? pruneItems(shape, items, below, keep) : value;
    };
  }

  /**
   * As in Kubernetes, an item is removed even if another manager owns some of its fields. Keeping
   * only those would leave an item without its key.
   */
  private static JsonArray pruneItems(
      MergeSchema shape, JsonArray items, FieldSet paths, FieldSet retained) {
    JsonArray result = new JsonArray(items.size());
    for (Object item : items) {
      String step = shape.pathElement(item);
      if (!paths.hasPrefix(step)) {
        result.append(JsonObject.deepCopyOf(item));
      } else if (!paths.has(step) || retained.has(step)) {
        result.append(pruneValue(shape.item(), item, step, paths, retained));
      }
    }
    return result;
  }
}
