package kontiki.orchestrator.api.apply;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Validates the associative lists of an apply configuration: every item must have its keys, and no
 * key may occur twice. Pure. An instance checks one configuration on one thread.
 */
public final class ItemKeys {
  private final List<String> path = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private ItemKeys() {}

  /**
   * Returns the errors, such as {@code .spec.containers: element 0: ...}, or an empty list if there
   * are none.
   *
   * @param type the object's type, or null for a custom resource without a schema
   */
  public static List<String> problems(@Nullable StructType type, JsonObject configuration) {
    ItemKeys keys = new ItemKeys();
    keys.visit(MergeSchema.of(type), configuration);
    return keys.problems;
  }

  private void visit(MergeSchema shape, @Nullable Object value) {
    switch (shape.granularity(value, value)) {
      case LEAF -> {
        // Atomic values are replaced as a whole, so their items need no keys.
      }
      case FIELDS -> {
        if (value instanceof JsonObject object) {
          for (int i = 0; i < object.size(); i++) {
            path.add("." + object.keyAt(i));
            visit(shape.child(object.keyAt(i)), object.valueAt(i));
            path.removeLast();
          }
        }
      }
      case SET, LIST -> {
        if (value instanceof JsonArray items) {
          checkItems(shape, items);
        }
      }
    }
  }

  /** Checks the items of a list. Stops at the first item without a key and skips the rest. */
  private void checkItems(MergeSchema shape, JsonArray items) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < items.size(); i++) {
      String error = keyError(shape, items.get(i));
      if (error != null) {
        addProblem("element " + i + ": " + error);
        return;
      }
      String step = formatItem(shape, items.get(i));
      if (!seen.add(step)) {
        addProblem("duplicate entries for key " + step);
      }
      path.add(step);
      visit(shape.item(), items.get(i));
      path.removeLast();
    }
  }

  private static @Nullable String keyError(MergeSchema shape, @Nullable Object item) {
    List<String> names = shape.listKeys();
    if (names.isEmpty()) {
      return item == null
          ? "associative list without keys has an element that's an explicit null"
          : null;
    }
    if (item == null) {
      return "associative list with keys may not have a null element";
    }
    if (!(item instanceof JsonObject object)) {
      return "associative list with keys may not have non-map elements";
    }
    if (!shape.keys(object).isEmpty()) {
      return null;
    }
    return "associative list with keys has an element that omits all key fields "
        + names.stream().map(Json::writeText).collect(Collectors.joining(" ", "[", "]"))
        + " (and doesn't have default values for any key fields)";
  }

  /** Formats an item for error messages: {@code [name="a"]}. */
  private static String formatItem(MergeSchema shape, @Nullable Object item) {
    if (shape.listKeys().isEmpty() || !(item instanceof JsonObject object)) {
      return "[=" + Json.writeText(item) + "]";
    }
    JsonObject keys = shape.keys(object);
    return keys.keys().stream()
        .map(name -> name + "=" + Json.writeText(keys.get(name)))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private void addProblem(String message) {
    problems.add(String.join("", path) + ": " + message);
  }
}
