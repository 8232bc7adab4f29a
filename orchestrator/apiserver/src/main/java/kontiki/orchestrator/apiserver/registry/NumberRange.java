package kontiki.orchestrator.apiserver.registry;

import java.util.HashSet;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * Refuses numbers that float64 cannot hold. A Go client fails to decode a whole list that includes
 * one. The check applies to the object that is about to be stored, so it covers every source of a
 * number: any request format, patches, defaults, admission and conversion. Pure.
 */
final class NumberRange {
  private NumberRange() {}

  /**
   * Throws StatusException if a write adds such a number. One that is already stored may stay, so
   * that its object can still be updated and finalized.
   *
   * @param old null for a new object
   */
  static void check(JsonObject object, @Nullable JsonObject old) {
    Set<Number> added = outOfRange(object);
    if (!added.isEmpty() && !outOfRange(old).containsAll(added)) {
      throw ApiErrors.badRequest("the object has a number that is out of range for float64");
    }
  }

  private static Set<Number> outOfRange(@Nullable JsonObject object) {
    Set<Number> found = new HashSet<>();
    collect(object, found);
    return found;
  }

  private static void collect(@Nullable Object value, Set<Number> found) {
    if (value instanceof JsonObject object) {
      object.forEach((_, field) -> collect(field, found));
    } else if (value instanceof Number number) {
      if (!Double.isFinite(number.doubleValue())) {
        found.add(number);
      }
    } else if (value instanceof JsonArray items) {
      items.forEach(item -> collect(item, found));
    }
  }
}
