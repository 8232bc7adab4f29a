package kontiki.orchestrator.compose.load;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import kontiki.base.files.ClassPathText;

/** The type of a Compose key and whether it is supported, as listed in {@code keys.txt}. */
public record KeySchema(
    String type, Support support, String reason, Map<String, KeySchema> children) {
  /** What the translation does with a key. */
  public enum Support {
    TRANSLATE,
    WARN,
    REFUSE
  }

  public static final KeySchema ROOT = read();

  public Optional<KeySchema> child(String key) {
    return Optional.ofNullable(children.getOrDefault(key, children.get("*")));
  }

  private static KeySchema read() {
    Deque<String> lines = new ArrayDeque<>(ClassPathText.lines(KeySchema.class, "keys.txt"));
    lines.removeIf(line -> line.startsWith("#"));
    return new KeySchema("map", Support.TRANSLATE, "", readLevel(lines, ""));
  }

  private static Map<String, KeySchema> readLevel(Deque<String> lines, String indent) {
    Map<String, KeySchema> keys = new HashMap<>();
    while (!lines.isEmpty() && lines.getFirst().startsWith(indent)) {
      String[] fields = lines.removeFirst().strip().split(" ", 4);
      Map<String, KeySchema> children = readLevel(lines, indent + "  ");
      KeySchema key =
          fields.length == 2
              ? new KeySchema(fields[1], Support.TRANSLATE, "", children)
              : new KeySchema(
                  fields[1],
                  Support.valueOf(fields[2].toUpperCase(Locale.ROOT)),
                  fields[3],
                  children);
      for (String name : fields[0].split(",", -1)) {
        keys.put(name, key);
      }
    }
    return Map.copyOf(keys);
  }
}
