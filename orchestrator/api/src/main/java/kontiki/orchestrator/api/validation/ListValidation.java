package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Checks the size of lists and the uniqueness of their items. Stateless. */
final class ListValidation {
  private ListValidation() {}

  /** Returns the objects of a list. If there are too many, reports that and returns none. */
  static List<ValidatedObjectView> atMost(ValidatedObjectView part, String name, int max) {
    List<ValidatedObjectView> items = part.children(name);
    part.tooMany(name, items.size(), max);
    return items.size() > max ? List.of() : items;
  }

  /** Reports each string of a list that equals an earlier one. */
  static void uniqueStrings(ValidatedObjectView part, String name) {
    List<String> values = part.strings(name);
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < values.size(); i++) {
      if (!seen.add(values.get(i))) {
        part.duplicate(name + "[" + i + "]", values.get(i));
      }
    }
  }

  /** Validates each item, and reports a key that an earlier item has, even an empty one. */
  static void keyed(
      List<ValidatedObjectView> items, String key, Consumer<ValidatedObjectView> rules) {
    Set<String> seen = new HashSet<>();
    for (ValidatedObjectView item : items) {
      rules.accept(item);
      if (!seen.add(item.string(key))) {
        item.duplicate(key, item.string(key));
      }
    }
  }
}
