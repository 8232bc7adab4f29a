package kontiki.orchestrator.compose.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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
    try (InputStream in = Objects.requireNonNull(KeySchema.class.getResourceAsStream("keys.txt"))) {
      Deque<String> lines =
          new ArrayDeque<>(
              new String(in.readAllBytes(), UTF_8)
                  .lines()
                  .filter(line -> !line.startsWith("#"))
                  .toList());
      return new KeySchema("map", Support.TRANSLATE, "", readLevel(lines, ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
