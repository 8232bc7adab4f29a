package kontiki.node.proxy.rules;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** The objects that are in only one of two lists, compared by identity. Pure. */
public record ListDiffByReference<T>(List<T> removed, List<T> added) {
  /**
   * Compares two lists, neither of which may contain an object twice. Fast if they share a long
   * prefix and suffix.
   */
  public static <T> ListDiffByReference<T> between(List<T> before, List<T> after) {
    int first = 0;
    int oldEnd = before.size();
    int newEnd = after.size();
    while (first < Math.min(oldEnd, newEnd) && before.get(first) == after.get(first)) {
      first++;
    }
    while (first < Math.min(oldEnd, newEnd) && before.get(oldEnd - 1) == after.get(newEnd - 1)) {
      oldEnd--;
      newEnd--;
    }
    List<T> old = before.subList(first, oldEnd);
    List<T> now = after.subList(first, newEnd);
    return new ListDiffByReference<>(without(old, now), without(now, old));
  }

  private static <T> List<T> without(List<T> items, List<T> others) {
    Set<T> excluded = Collections.newSetFromMap(new IdentityHashMap<>(others.size()));
    excluded.addAll(others);
    return items.stream().filter(one -> !excluded.contains(one)).toList();
  }
}
