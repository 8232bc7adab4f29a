package kontiki.orchestrator.api.custom;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.JsonPathExpression;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * A JSONPath as used by printer columns, the scale subresource and selectable fields (client-go,
 * util/jsonpath): {@code .spec.replicas}, {@code .status.conditions[?(@.type=="Ready")].status}.
 * Supports the subset of {@link JsonPathExpression} whose results cannot outgrow the object:
 * fields, list indexes and slices, {@code [*]} and filters with a single equality or inequality
 * test. A step that does not apply to a value selects nothing. Immutable and thread-safe.
 */
public final class JsonPath {
  private static final Pattern STEP =
      RegularExpressions.compile(
          "\\.((?:[^.\\[\\]\\\\]|\\\\.)+)|\\['([^']*)'\\]"
              + "|\\[(-?[0-9]{1,9}|\\*|(?:-?[0-9]{1,9})?:(?:-?[0-9]{1,9})?)\\]"
              + "|\\[\\?\\(@((?:\\.[^.\\[\\]=!() ]+)+) *(==|!=)"
              + " *(\"[^\"]*\"|'[^']*'|[^\"') ]+) *\\)\\]");

  /** One path step, which returns the values that it selects from its input. */
  @FunctionalInterface
  private interface Step {
    List<?> select(Object from);
  }

  private final String text;
  private final List<Step> steps;
  private final @Nullable List<String> fields;

  private JsonPath(String text, List<Step> steps, @Nullable List<String> fields) {
    this.text = text;
    this.steps = List.copyOf(steps);
    this.fields = fields == null ? null : List.copyOf(fields);
  }

  /**
   * Parses a path.
   *
   * @throws IllegalArgumentException if it is malformed or uses unsupported syntax
   */
  public static JsonPath parse(String text) {
    String path = text.startsWith("$") ? text.substring(1) : text;
    Matcher step = STEP.matcher(path);
    List<Step> steps = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    int at = 0;
    while (at < path.length()) {
      if (!step.find(at) || step.start() != at) {
        throw new IllegalArgumentException(
            "cannot parse '" + path.substring(at) + "' in JSONPath " + text);
      }
      at = step.end();
      steps.add(parseStep(step, fields));
    }
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("the path is empty");
    }
    return new JsonPath(text, steps, fields.size() == steps.size() ? fields : null);
  }

  /**
   * Parses the path of a printer column. Kubernetes accepts any path in a CRD, so one that cannot
   * be parsed is read as plain field names, which normally select nothing.
   */
  static JsonPath parseLeniently(String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException unsupported) {
      return splitAtDots(text);
    }
  }

  /** Parses a path that must consist of fields. Other syntax becomes part of the field names. */
  static JsonPath ofFields(String text) {
    JsonPath path = parseLeniently(text);
    return path.fields() == null ? splitAtDots(text) : path;
  }

  private static JsonPath splitAtDots(String text) {
    List<String> fields = List.of(text.replaceFirst("^\\.", "").split("\\.", -1));
    return new JsonPath(text, fields.stream().map(JsonPath::fieldStep).toList(), fields);
  }

  private static Step fieldStep(String name) {
    return from ->
        from instanceof JsonObject object ? Collections.singletonList(object.get(name)) : List.of();
  }

  private static Step parseStep(Matcher found, List<String> fields) {
    String name = found.group(1) != null ? found.group(1).replace("\\", "") : found.group(2);
    if ("*".equals(name) || "*".equals(found.group(3))) {
      return expressionStep(".*");
    }
    if (name != null) {
      fields.add(name);
      return fieldStep(name);
    }
    if (found.group(3) != null) {
      return expressionStep(found.group());
    }
    // Quotes are optional here, and the value has no escapes.
    String value =
        Objects.requireNonNull(found.group(6))
            .replaceAll("^[\"']|[\"']$", "")
            .replaceAll("[\\\\\"]", "\\\\$0");
    return expressionStep("[?(@" + found.group(4) + found.group(5) + '"' + value + "\")]");
  }

  private static Step expressionStep(String text) {
    JsonPathExpression expression = JsonPathExpression.parse(text);
    return from -> {
      try {
        return expression.find(from);
      } catch (IllegalArgumentException notApplicable) {
        return List.of();
      }
    };
  }

  /** Returns the field names along the path, or null if the path has steps other than fields. */
  public @Nullable List<String> fields() {
    return fields;
  }

  /** Returns all non-null values that the path selects. */
  public List<Object> find(Object from) {
    List<Object> found = List.of(from);
    for (Step step : steps) {
      List<Object> next = new ArrayList<>();
      found.forEach(value -> next.addAll(step.select(value)));
      next.removeIf(Objects::isNull);
      found = next;
    }
    return found;
  }

  /** Returns the first selected value, or null if there is none. */
  public @Nullable Object first(Object from) {
    List<Object> found = find(from);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the first selected value as a string, or null if there is none. */
  public @Nullable String text(Object from) {
    Object value = first(from);
    return value == null || value instanceof String ? (String) value : Json.writeText(value);
  }

  /**
   * Sets the value at a path that consists only of fields, creating missing parent objects.
   *
   * @throws IllegalStateException if the path has steps other than fields
   */
  public void put(JsonObject object, Object value) {
    if (fields == null) {
      throw new IllegalStateException(text + " is not a simple field path");
    }
    JsonObject current = object;
    for (String name : fields.subList(0, fields.size() - 1)) {
      current = current.ensureObject(name);
    }
    current.put(fields.getLast(), value);
  }

  @Override
  public String toString() {
    return text;
  }
}
