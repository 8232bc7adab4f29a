package kontiki.orchestrator.cli.output;

import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.JsonPathExpression;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Implements {@code --sort-by}: numbers and quantities sort by value, other values as text. */
public final class JsonPathSorter {
  private JsonPathSorter() {}

  /**
   * Sorts items by a field. Items without the field come first.
   *
   * @param object extracts the API object from an item
   * @throws IllegalArgumentException if no item has the field
   */
  public static List<JsonObject> sort(
      List<JsonObject> items, String field, UnaryOperator<JsonObject> object) {
    JsonPathExpression path = JsonPathExpression.relaxed(field);
    List<Key> keys =
        items.stream().map(item -> Key.of(item, path.find(object.apply(item)))).toList();
    if (!keys.isEmpty() && keys.stream().noneMatch(Key::present)) {
      throw new IllegalArgumentException(
          "couldn't find any field with path \"" + field + "\" in the list of objects");
    }
    return keys.stream()
        .sorted(
            Comparator.comparing(Key::present)
                .thenComparing(Key::quantity, Comparator.nullsLast(Comparator.naturalOrder()))
                .thenComparing(Key::text))
        .map(Key::item)
        .toList();
  }

  private record Key(JsonObject item, boolean present, @Nullable Quantity quantity, String text) {
    private static final Pattern QUANTITY =
        Pattern.compile("-?\\d{1,30}(\\.\\d{1,30})?([numkMGTPE]|[KMGTPE]i)?");

    static Key of(JsonObject item, JsonArray found) {
      String text = JsonPathTemplate.join(",", found);
      Quantity quantity = QUANTITY.matcher(text).matches() ? Quantity.parse(text) : null;
      return new Key(item, !found.isEmpty(), quantity, text);
    }
  }
}
