package kontiki.orchestrator.api.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A place at which two trees differ.
 *
 * @param path as {@code spec.containers[0].name}
 * @param before null where nothing was
 * @param after null where nothing is
 */
public record Difference(String path, @Nullable Object before, @Nullable Object after) {
  /**
   * All such places, by their names. Lists of different lengths differ as a whole.
   *
   * @param path of both trees
   */
  public static List<Difference> between(
      String path, @Nullable Object before, @Nullable Object after) {
    List<Difference> found = new ArrayList<>();
    if (before instanceof JsonObject old && after instanceof JsonObject now) {
      Set<String> keys = new TreeSet<>(old.keys());
      keys.addAll(now.keys());
      keys.forEach(key -> found.addAll(between(path + "." + key, old.get(key), now.get(key))));
    } else if (before instanceof JsonArray old
        && after instanceof JsonArray now
        && old.size() == now.size()) {
      for (int i = 0; i < old.size(); i++) {
        found.addAll(between(path + "[" + i + "]", old.get(i), now.get(i)));
      }
    } else if (!Objects.equals(before, after)) {
      found.add(new Difference(path, before, after));
    }
    return found;
  }

  /** A line with - for what was and one with + for what is, each after a line break. */
  public String lines() {
    return line("-", before) + line("+", after);
  }

  private String line(String sign, @Nullable Object value) {
    return value == null ? "" : "\n" + sign + " " + path + ": " + Json.writeText(value);
  }
}
