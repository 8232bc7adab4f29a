package kontiki.node.setup.host.registry;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Writes TOML with a header for each table, in key order. containerd takes the order of mirrors
 * from those headers, and the TOML libraries for Java write dotted keys instead.
 */
public final class TomlWriter {
  private TomlWriter() {}

  public static String write(JsonObject document) {
    StringBuilder out = new StringBuilder();
    table(out, "", document);
    return out.toString();
  }

  private static void table(StringBuilder out, String path, JsonObject table) {
    List<String> values = table.keys().stream().filter(key -> table.object(key) == null).toList();
    if (!path.isEmpty() && (!values.isEmpty() || table.isEmpty())) {
      out.append("\n[").append(path).append("]\n");
    }
    values.forEach(key -> out.append(pair(table, key)).append('\n'));
    table.forEach((key, value) -> {
      if (value instanceof JsonObject inner) {
        table(out, path.isEmpty() ? key(key) : path + "." + key(key), inner);
      }
    });
  }

  private static String pair(JsonObject table, String key) {
    return key(key) + " = " + value(table.get(key));
  }

  private static String key(String key) {
    return key.matches("[A-Za-z0-9_-]+") ? key : quoted(key);
  }

  private static String value(@Nullable Object value) {
    return switch (value) {
      case String text -> quoted(text);
      case JsonArray list ->
          list.stream().map(TomlWriter::value).collect(Collectors.joining(", ", "[", "]"));
      case JsonObject table ->
          table.keys().stream()
              .map(key -> pair(table, key))
              .collect(Collectors.joining(", ", "{", "}"));
      case null -> throw new IllegalArgumentException("TOML has no null");
      default -> value.toString();
    };
  }

  private static String quoted(String text) {
    StringBuilder out = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (Character.isISOControl(c)) {
        out.append(String.format(Locale.ROOT, "\\u%04X", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
