package kontiki.orchestrator.cli.history;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Finds the field manager of a write in {@code metadata.managedFields}. Pure. */
public final class FieldManagers {
  private FieldManagers() {}

  /**
   * Returns the most recent managedFields entry that differs from the previous version. Timestamps
   * have a resolution of one second, and a manager that only loses a field keeps its timestamp.
   */
  public static Optional<JsonObject> writer(JsonObject before, JsonObject version) {
    List<JsonObject> old = managers(before);
    return managers(version).stream()
        .filter(one -> !old.contains(one))
        .max(
            Comparator.comparing((JsonObject one) -> !onlyLostFields(before, one))
                .thenComparing(one -> one.string("time", ""))
                .thenComparing(one -> !hadEntry(before, one)));
  }

  /**
   * Returns whether a managedFields entry changed only because another manager took or removed
   * fields.
   */
  public static boolean onlyLostFields(JsonObject before, JsonObject fieldsEntry) {
    return managers(before).stream()
        .filter(old -> managerAndTime(old).equals(managerAndTime(fieldsEntry)))
        .filter(old -> Objects.equals(old.get("subresource"), fieldsEntry.get("subresource")))
        .anyMatch(old -> contains(old.get("fieldsV1"), fieldsEntry.get("fieldsV1")));
  }

  private static boolean contains(@Nullable Object all, @Nullable Object some) {
    return !(some instanceof JsonObject part)
        || (all instanceof JsonObject whole
            && part.keys().stream().allMatch(key -> contains(whole.get(key), part.get(key))));
  }

  private static boolean hadEntry(JsonObject object, JsonObject fieldsEntry) {
    return managers(object).stream()
        .map(FieldManagers::managerAndTime)
        .anyMatch(managerAndTime(fieldsEntry)::equals);
  }

  private static List<String> managerAndTime(JsonObject fieldsEntry) {
    return List.of(fieldsEntry.string("manager", ""), fieldsEntry.string("time", ""));
  }

  private static List<JsonObject> managers(JsonObject object) {
    return object.objectOrEmpty("metadata").objects("managedFields");
  }
}
