package kontiki.orchestrator.api.custom;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/** Resolves a validation rule's {@code fieldPath}, the nested field to report an error on. */
final class RuleFieldPathResolver {
  private static final Pattern STEP =
      RegularExpressions.compile("^(?:\\.([^.\\[\\]]+)|\\['((?:[^'\\\\]|\\\\.)*)'\\])");

  /**
   * @param path the path in the notation of field errors, such as {@code spec.labels[app]}
   */
  record ResolvedField(String path, JsonObject schema) {}

  private RuleFieldPathResolver() {}

  /**
   * Returns the field at a path, or null if the schema has no such field.
   *
   * @param schema the schema that declares the rule
   * @param fieldPath the path as written in the rule, such as {@code .spec.labels['app']}
   */
  static @Nullable ResolvedField resolve(JsonObject schema, String fieldPath) {
    StringBuilder path = new StringBuilder();
    JsonObject current = schema;
    String remaining = fieldPath;
    while (!remaining.isEmpty()) {
      Matcher step = STEP.matcher(remaining);
      if (!step.find()) {
        return null;
      }
      String dottedName = step.group(1);
      String name =
          dottedName == null
              ? Objects.requireNonNull(step.group(2)).replaceAll("\\\\(.)", "$1")
              : dottedName;
      JsonObject properties = current.object("properties");
      JsonObject next = properties == null ? null : properties.object(name);
      if (next != null) {
        path.append(path.isEmpty() ? "" : ".").append(name);
      } else if (properties == null && current.object("additionalProperties") != null) {
        next = current.object("additionalProperties");
        path.append('[').append(name).append(']');
      }
      if (next == null) {
        return null;
      }
      current = next;
      remaining = remaining.substring(step.end());
    }
    return path.isEmpty() ? null : new ResolvedField(path.toString(), current);
  }
}
