package kontiki.orchestrator.cli;

import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.JsonPathExpression;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.output.JsonPathTemplate;

/** Parses the {@code wait --for} conditions that apply to an existing object. */
final class WaitCondition {
  private WaitCondition() {}

  /**
   * Parses {@code condition=TYPE[=STATUS]} or {@code jsonpath=PATH[=VALUE]}.
   *
   * @throws IllegalArgumentException when the text is neither
   */
  static Predicate<CtlFetchedObject> parse(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length == 2 && !parts[1].isEmpty()) {
      if (parts[0].equalsIgnoreCase("condition")) {
        String[] wanted = parts[1].split("=", 2);
        return object -> hasCondition(object, wanted[0], wanted.length > 1 ? wanted[1] : "True");
      }
      if (parts[0].equalsIgnoreCase("jsonpath")) {
        return jsonPath(parts[1]);
      }
    }
    throw new IllegalArgumentException(
        "unrecognized condition \""
            + text
            + "\": use create, delete, condition=TYPE[=STATUS] or jsonpath=PATH[=VALUE]");
  }

  /** Ignores a condition that was not observed at the current generation. */
  private static boolean hasCondition(CtlFetchedObject object, String type, String status) {
    JsonObject condition = object.condition(type);
    long generation = object.number("metadata", "generation");
    long observed = object.object("status").integer("observedGeneration", generation);
    return status.equalsIgnoreCase(condition.string("status"))
        && condition.integer("observedGeneration", observed) >= generation;
  }

  private static Predicate<CtlFetchedObject> jsonPath(String text) {
    int equals = JsonPathExpression.indexOf('=', text, 0);
    JsonPathExpression path =
        JsonPathExpression.relaxed(unquoted(equals < 0 ? text : text.substring(0, equals)));
    String value = equals < 0 ? null : unquoted(text.substring(equals + 1));
    return object -> {
      JsonArray found;
      try {
        found = path.find(object.json());
      } catch (JsonPathExpression.OutOfBoundsException notYet) {
        return false;
      }
      if (value == null || found.isEmpty()) {
        return !found.isEmpty();
      }
      if (found.size() > 1
          || found.getFirst() instanceof JsonObject
          || found.getFirst() instanceof JsonArray) {
        throw new IllegalArgumentException(
            "the jsonpath expression must select one string, number or boolean: " + text);
      }
      return value.equals(JsonPathTemplate.join("", found).strip());
    };
  }

  private static String unquoted(String text) {
    return text.replaceAll("^['\"]|['\"]$", "");
  }
}
