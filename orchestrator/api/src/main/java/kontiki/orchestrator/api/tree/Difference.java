package kontiki.orchestrator.api.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A difference between two JSON trees.
 *
 * @param path the field path, such as {@code spec.containers[0].name}
 * @param before the old value, or null if there was none
 * @param after the new value, or null if there is none
 */
public record Difference(String path, @Nullable Object before, @Nullable Object after) {
  /**
   * Returns all differences, sorted by key. Lists of different lengths are reported as a single
   * difference.
   *
   * @param path the field path of the root of both trees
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

  /**
   * Formats the difference as a "-" line for the old value and a "+" line for the new one, each
   * preceded by a newline.
   */
  public String lines() {
    return line("-", before) + line("+", after);
  }

  private String line(String sign, @Nullable Object value) {
    return value == null ? "" : "\n" + sign + " " + path + ": " + Json.writeText(value);
  }
}
