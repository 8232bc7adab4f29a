package kontiki.orchestrator.api.custom;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code fieldPath} of a validation rule, which names the nested field that an error
 * is reported on.
 */
final class RulePath {
  private static final Pattern STEP =
      RegularExpressions.compile("^(?:\\.([^.\\[\\]]+)|\\['((?:[^'\\\\]|\\\\.)*)'\\])");

  private RulePath() {}

  /**
   * Returns the path in the notation of field errors, such as {@code spec.labels[app]}, or null if
   * the schema has no such field.
   *
   * @param schema the schema that declares the rule
   * @param written the path as written in the rule, such as {@code .spec.labels['app']}
   */
  static @Nullable String resolve(JsonObject schema, String written) {
    StringBuilder path = new StringBuilder();
    JsonObject here = schema;
    String left = written;
    while (!left.isEmpty()) {
      Matcher step = STEP.matcher(left);
      if (!step.find()) {
        return null;
      }
      String plain = step.group(1);
      String name = plain == null ? step.group(2).replaceAll("\\\\(.)", "$1") : plain;
      JsonObject properties = here.object("properties");
      JsonObject next = properties == null ? null : properties.object(name);
      if (next != null) {
        path.append(path.isEmpty() ? "" : ".").append(name);
      } else if (properties == null && here.object("additionalProperties") != null) {
        next = here.object("additionalProperties");
        path.append('[').append(name).append(']');
      }
      if (next == null) {
        return null;
      }
      here = next;
      left = left.substring(step.end());
    }
    return path.isEmpty() ? null : path.toString();
  }
}
