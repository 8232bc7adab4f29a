package kontiki.node.setup.cli.componentflags;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads a resource that has headings, each followed by indented lines of words. */
final class GroupedWords {
  private GroupedWords() {}

  /** Returns the words under each heading, in order. Lines that start with # are comments. */
  static Map<String, List<String>> read(String resource) {
    String text;
    try (InputStream in =
        Objects.requireNonNull(GroupedWords.class.getResourceAsStream(resource))) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<String, List<String>> groups = new LinkedHashMap<>();
    List<String> words = new ArrayList<>();
    for (String line : text.lines().toList()) {
      if (line.startsWith(" ")) {
        words.addAll(List.of(line.strip().split(" ")));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        words = groups.computeIfAbsent(line, _ -> new ArrayList<>());
      }
    }
    return groups;
  }
}
