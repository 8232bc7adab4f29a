package kontiki.orchestrator.api.tree;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * One expression of kubectl's JSONPath: fields, wildcards, recursive descent, indexes, slices,
 * unions and filters. A missing field gives no result; an index out of bounds is an error.
 * Immutable.
 */
@Internal
public final class JsonPathExpression {
  private static final int MAX_NESTING = 32;
  private static final String FIELD_END = " \t\r\n.,[]$@{}";
  private static final Pattern SLICE =
      Pattern.compile("(-?\\d{1,9})?(?:(:)(-?\\d{1,9})?(?::(\\d{1,9})?)?)?");
  private static final Pattern COMPARISON =
      Pattern.compile("([^!<>=]+)(==|!=|<=|>=|<|>)(.+)", Pattern.DOTALL);

  /** An index or slice lies outside its array. */
  public static final class OutOfBoundsException extends IllegalArgumentException {
    OutOfBoundsException(String message) {
      super(message);
    }
  }

  /** Adds what one step selects from a value. */
  @FunctionalInterface
  private interface Step {
    void select(@Nullable Object from, JsonArray into);
  }

  /** Each stage is one step, or the members of a union, whose results follow one another. */
  private final List<List<Step>> stages = new ArrayList<>();

  private final int nesting;

  private JsonPathExpression(String text, int nesting) {
    if (nesting > MAX_NESTING) {
      throw new IllegalArgumentException("brackets are nested too deeply");
    }
    this.nesting = nesting;
    int at = 0;
    while (at < text.length()) {
      at = readStep(text, at);
    }
  }

  /**
   * Parses the text between braces.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static JsonPathExpression parse(String text) {
    return new JsonPathExpression(text, 0);
  }

  /** Parses the forms of {@code --sort-by} and columns: braces and first dot are optional. */
  public static JsonPathExpression relaxed(String text) {
    String path =
        text.startsWith("{") && text.endsWith("}") ? text.substring(1, text.length() - 1) : text;
    try {
      return parse(path.startsWith(".") ? path : "." + path);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "error parsing jsonpath " + text + ", " + malformed.getMessage(), malformed);
    }
  }

  /**
   * Returns the selected values, including JSON nulls.
   *
   * @throws IllegalArgumentException if an index is out of bounds or applied to a non-array
   */
  public JsonArray find(@Nullable Object root) {
    JsonArray found = new JsonArray();
    found.append(root);
    for (List<Step> stage : stages) {
      JsonArray next = new JsonArray();
      for (Step step : stage) {
        found.forEach(value -> step.select(value, next));
      }
      found = next;
    }
    return found;
  }

  private int readStep(String text, int at) {
    char first = text.charAt(at);
    if (first == '$' || first == '@' || Character.isWhitespace(first)) {
      return at + 1;
    }
    if (text.startsWith("..", at)) {
      add(JsonPathExpression::descend);
      boolean named = at + 2 < text.length() && FIELD_END.indexOf(text.charAt(at + 2)) < 0;
      return named ? at + 1 : at + 2;
    }
    if (first == '.') {
      return readField(text, at + 1);
    }
    if (first == '[') {
      int end = indexOf(']', text, at + 1);
      if (end < 0) {
        throw new IllegalArgumentException("unterminated array");
      }
      stages.add(split(text.substring(at + 1, end)).stream().map(this::bracket).toList());
      return end + 1;
    }
    Object value = literal(text.substring(at).strip());
    add((_, into) -> into.append(value));
    return text.length();
  }

  private void add(Step step) {
    stages.add(List.of(step));
  }

  /** Splits at the commas outside quotes and brackets. */
  public static List<String> split(String text) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    for (int end = indexOf(',', text, 0); end >= 0; end = indexOf(',', text, start)) {
      parts.add(text.substring(start, end).strip());
      start = end + 1;
    }
    parts.add(text.substring(start).strip());
    return parts;
  }

  private int readField(String text, int start) {
    int end = start;
    while (end < text.length() && FIELD_END.indexOf(text.charAt(end)) < 0) {
      end = Math.min(text.length(), end + (text.charAt(end) == '\\' ? 2 : 1));
    }
    String name = text.substring(start, end).replace("\\", "");
    if (text.substring(start, end).equals("*")) {
      add((from, into) -> into.addAll(children(from)));
    } else {
      add((from, into) -> {
        if (from instanceof JsonObject object && object.has(name)) {
          into.append(object.get(name));
        }
      });
    }
    return end;
  }

  /** Returns the position of a character outside quotes and brackets, or -1. */
  public static int indexOf(char wanted, String text, int start) {
    int depth = 0;
    char quote = 0;
    int at = start;
    while (at < text.length()) {
      char next = text.charAt(at);
      if (quote != 0) {
        quote = next == quote ? 0 : quote;
      } else if (next == wanted && depth == 0) {
        return at;
      } else if (next == '"' || next == '\'') {
        quote = next;
      } else if (next == '[' || next == ']') {
        depth += next == '[' ? 1 : -1;
      }
      at += next == '\\' ? 2 : 1;
    }
    return -1;
  }

  private static Object literal(String text) {
    char quote = text.charAt(0);
    if ((quote == '"' || quote == '\'') && text.length() > 1 && text.endsWith("" + quote)) {
      return text.substring(1, text.length() - 1).translateEscapes();
    }
    if (text.matches("[-+]?\\d+(\\.\\d+)?")) {
      return text.contains(".") ? (Object) Double.valueOf(text) : (Object) Long.valueOf(text);
    }
    if (text.equals("true") || text.equals("false")) {
      return Boolean.valueOf(text);
    }
    throw new IllegalArgumentException("unrecognized identifier " + text);
  }

  private Step bracket(String inside) {
    if (inside.startsWith("?(") && inside.endsWith(")")) {
      return filter(inside.substring(2, inside.length() - 1));
    }
    if (inside.matches("'[^']*'")) {
      JsonPathExpression field = nested("." + inside.substring(1, inside.length() - 1));
      return (from, into) -> into.addAll(field.find(from));
    }
    return slice(inside.equals("*") ? ":" : inside);
  }

  private JsonPathExpression nested(String text) {
    return new JsonPathExpression(text, nesting + 1);
  }

  private static Step slice(String text) {
    Matcher parts = SLICE.matcher(text);
    if (text.isEmpty() || !parts.matches()) {
      throw new IllegalArgumentException("invalid array index " + text);
    }
    int first = parts.group(1) == null ? 0 : Integer.parseInt(parts.group(1));
    boolean single = parts.group(2) == null;
    Integer last = parts.group(3) == null ? null : Integer.valueOf(parts.group(3));
    int stride = parts.group(4) == null ? 1 : Integer.parseInt(parts.group(4));
    if (stride == 0) {
      throw new IllegalArgumentException("step must be > 0");
    }
    return (from, into) -> {
      if (from == null) {
        return;
      }
      JsonArray items = array(from);
      int size = items.size();
      int start = first < 0 ? first + size : first;
      int end = single ? start + 1 : last == null ? size : last < 0 ? last + size : last;
      if (start != end && (start < 0 || start > end || end > size)) {
        int index = start < 0 || start >= size ? start : end - 1;
        throw new OutOfBoundsException(
            "array index out of bounds: index " + index + ", length " + size);
      }
      for (int i = start; i < end; i += stride) {
        into.append(items.get(i));
      }
    };
  }

  private Step filter(String condition) {
    Matcher parts = COMPARISON.matcher(condition);
    boolean compares = parts.matches();
    JsonPathExpression left = nested(compares ? parts.group(1) : condition);
    JsonPathExpression right = nested(compares ? parts.group(3) : "");
    String operator = compares ? parts.group(2) : "";
    return (from, into) -> {
      for (Object item : array(from)) {
        JsonArray lefts = left.find(item);
        JsonArray rights = right.find(item);
        if (!lefts.isEmpty()
            && !rights.isEmpty()
            && (!compares || holds(operator, compare(lefts.getFirst(), rights.getFirst())))) {
          into.append(item);
        }
      }
    };
  }

  private static boolean holds(String operator, int order) {
    return switch (operator) {
      case "==" -> order == 0;
      case "!=" -> order != 0;
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      default -> order >= 0;
    };
  }

  private static int compare(@Nullable Object left, @Nullable Object right) {
    return left instanceof Number a && right instanceof Number b
        ? new BigDecimal(a.toString()).compareTo(new BigDecimal(b.toString()))
        : String.valueOf(left).compareTo(String.valueOf(right));
  }

  private static JsonArray array(@Nullable Object value) {
    if (value instanceof JsonArray items) {
      return items;
    }
    throw new IllegalArgumentException(Json.kindOf(value) + " is not an array");
  }

  private static void descend(@Nullable Object from, JsonArray into) {
    JsonArray children = children(from);
    if (!children.isEmpty()) {
      into.append(from);
      children.forEach(child -> descend(child, into));
    }
  }

  private static JsonArray children(@Nullable Object from) {
    JsonArray children = new JsonArray();
    if (from instanceof JsonArray items) {
      children.addAll(items);
    } else if (from instanceof JsonObject object) {
      object.keys().stream().sorted().forEach(key -> children.append(object.get(key)));
    }
    return children;
  }
}
