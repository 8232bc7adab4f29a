package kontiki.orchestrator.logs;

import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A condition {@code PATH=VALUE} on a line that is a JSON object. A dot in the path matches a dot
 * in a key as well as a nested object. Numbers, booleans and null are compared as written.
 */
record FieldCondition(String path, String value, boolean ignoreCase) {
  /** Keys come from logs, so they must not fill a shared symbol table. */
  private static final JsonFactory JSON =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();

  static FieldCondition parse(String text, boolean ignoreCase) {
    int equals = text.indexOf('=');
    if (equals <= 0 || text.charAt(equals - 1) == '!') {
      throw new IllegalArgumentException(
          "a field condition must be KEY=VALUE, for example level=error");
    }
    return new FieldCondition(text.substring(0, equals), text.substring(equals + 1), ignoreCase);
  }

  /** A matching line contains the value as written, unless it uses Unicode escapes. */
  RequiredLiterals literals() {
    String longest = "";
    for (String part : value.split("[^ -~]|[\"/\\\\]", -1)) {
      longest = part.length() > longest.length() ? part : longest;
    }
    return longest.isEmpty()
        ? RequiredLiterals.NONE
        : new RequiredLiterals(List.of(longest, "\\u"), false);
  }

  boolean matches(String line) {
    if (!line.stripLeading().startsWith("{")) {
      return false;
    }
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), line)) {
      return parser.nextToken() == JsonToken.START_OBJECT && objectMatches(parser, 0);
    } catch (JacksonException notJson) {
      return false;
    }
  }

  private boolean objectMatches(JsonParser parser, int offset) {
    for (String key = parser.nextName(); key != null; key = parser.nextName()) {
      JsonToken token = parser.nextToken();
      int end = offset + key.length();
      boolean onPath = path.startsWith(key, offset);
      if (onPath && token == JsonToken.START_OBJECT && path.startsWith(".", end)) {
        if (objectMatches(parser, end + 1)) {
          return true;
        }
      } else if (onPath && end == path.length() && token.isScalarValue()) {
        if (ignoreCase
            ? value.equalsIgnoreCase(parser.getString())
            : value.equals(parser.getString())) {
          return true;
        }
      } else {
        parser.skipChildren();
      }
    }
    return false;
  }
}
