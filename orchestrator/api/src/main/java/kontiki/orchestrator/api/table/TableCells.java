package kontiki.orchestrator.api.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Cell formatting shared by several table layouts. */
final class TableCells {
  private TableCells() {}

  /** Adds the container names and images of the pod spec at {@code path}. */
  static void addContainers(TableLayout.Row row, JsonObject object, String... path) {
    List<JsonObject> containers = object.objectOrEmpty(path).objects("containers");
    row.add(join(containers, one -> one.string("name", "")));
    row.add(join(containers, one -> one.string("image", "")));
  }

  static <T> String join(List<T> items, Function<T, String> text) {
    return String.join(",", items.stream().map(text).toList());
  }

  /** Formats a map as {@code key=value,key=value} sorted by key, or {@code <none>} if empty. */
  static String labels(@Nullable JsonObject labels) {
    if (labels == null || labels.isEmpty()) {
      return "<none>";
    }
    List<String> pairs = new ArrayList<>();
    labels.forEach((key, value) -> pairs.add(key + "=" + value));
    pairs.sort(null);
    return String.join(",", pairs);
  }

  /** Formats a LabelSelector as for {@code -l}, or as {@code <none>} if it selects everything. */
  static String selector(@Nullable JsonObject selector) {
    if (selector == null || selector.isEmpty()) {
      return "<none>";
    }
    List<String> parts = new ArrayList<>();
    JsonObject labels = selector.object("matchLabels");
    if (labels != null && !labels.isEmpty()) {
      parts.add(labels(labels));
    }
    for (JsonObject one : selector.objects("matchExpressions")) {
      String key = one.string("key", "");
      String values = String.join(",", one.strings("values"));
      parts.add(
          switch (one.string("operator", "")) {
            case "In" -> key + " in (" + values + ")";
            case "NotIn" -> key + " notin (" + values + ")";
            case "DoesNotExist" -> "!" + key;
            default -> key;
          });
    }
    return parts.isEmpty() ? "<none>" : String.join(",", parts);
  }

  /** Returns the number of entries in a map, or 0 for null. */
  static long count(@Nullable JsonObject map) {
    return map == null ? 0 : map.size();
  }

  static long count(@Nullable JsonArray list) {
    return list == null ? 0 : list.size();
  }

  static long integer(JsonObject object, long defaultValue, String... path) {
    Long value = object.integerAt(path);
    return value == null ? defaultValue : value;
  }

  static String text(JsonObject object, String... path) {
    Object value = object.at(path);
    return value == null ? "" : String.valueOf(value);
  }

  /** Returns the first entry of a list in the status that has the type, or an empty object. */
  static JsonObject statusEntry(JsonObject object, String list, String type) {
    for (JsonObject entry : object.objectOrEmpty("status").objects(list)) {
      if (type.equals(entry.string("type"))) {
        return entry;
      }
    }
    return new JsonObject();
  }

  /** Returns a condition's status (True, False or Unknown), or an empty string if it is absent. */
  static String condition(JsonObject object, String type) {
    return statusEntry(object, "conditions", type).string("status", "");
  }
}
