package kontiki.orchestrator.api.openapi;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The descriptions and required fields of the types in a group version, from the published
 * Kubernetes API. Read from a resource that the build generates, and empty if there is none.
 */
public final class Documentation {
  private final Map<String, String> types = new HashMap<>();
  private final Map<String, Map<String, String>> fields = new HashMap<>();
  private final Map<String, Set<String>> required = new HashMap<>();

  private Documentation() {}

  /** Returns the name of the resource file, relative to this class. */
  public static String fileName(String home) {
    return home.replace('/', '_') + ".docs";
  }

  static Documentation read(String home) {
    Documentation documentation = new Documentation();
    try (InputStream in = Documentation.class.getResourceAsStream(fileName(home))) {
      if (in != null) {
        documentation.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(fileName(home), unreadable);
    }
    return documentation;
  }

  private void parse(String text) {
    String type = "";
    for (String line : text.split("\n")) {
      String[] cells = line.split("\t", -1);
      if (cells[0].isEmpty() && cells.length == 4) {
        fields.computeIfAbsent(type, key -> new HashMap<>()).put(cells[1], unescape(cells[3]));
        if (cells[2].equals("required")) {
          required.computeIfAbsent(type, key -> new HashSet<>()).add(cells[1]);
        }
      } else if (cells.length == 2) {
        type = cells[0];
        types.put(type, unescape(cells[1]));
      }
    }
  }

  private static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder result = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' && i + 1 < text.length()) {
        char next = text.charAt(++i);
        result.append(next == 'n' ? '\n' : next);
      } else {
        result.append(c);
      }
    }
    return result.toString();
  }

  /** Returns the description of a type, or an empty string if there is none. */
  String type(String name) {
    return types.getOrDefault(name, "");
  }

  String field(String type, String field) {
    return fields.getOrDefault(type, Map.of()).getOrDefault(field, "");
  }

  boolean required(String type, String field) {
    return required.getOrDefault(type, Set.of()).contains(field);
  }
}
