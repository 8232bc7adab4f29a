package kontiki.orchestrator.api.tree;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/** Finds misspelled fields in a configuration file that has no schema. Pure. */
@Internal
public final class UnknownFields {
  private UnknownFields() {}

  /**
   * Returns a sentence for each field, at any depth outside {@code metadata}, that is not known.
   *
   * @param known the names of all fields, separated by spaces
   */
  public static List<String> problems(String file, JsonObject document, String known) {
    return names(document, known).stream()
        .map(name -> file + " has the unknown field " + name + ", which has no effect")
        .toList();
  }

  /** Returns the names that {@link #problems} reports. */
  public static List<String> names(JsonObject document, String known) {
    return find(document, Set.of((known + " apiVersion kind").split(" "))).toList();
  }

  private static Stream<String> find(@Nullable Object value, Set<String> known) {
    return switch (value) {
      case JsonArray list -> list.stream().flatMap(item -> find(item, known));
      case JsonObject object ->
          object.keys().stream()
              .filter(key -> !key.equals("metadata"))
              .flatMap(key -> known.contains(key) ? find(object.get(key), known) : Stream.of(key));
      case null, default -> Stream.empty();
    };
  }
}
