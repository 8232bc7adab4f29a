package kontiki.orchestrator.controllers.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A set of completion indexes, in the format of a Job's status: {@code 1,3-5,7}. Immutable. */
final class CompletionIndexSet {
  static final CompletionIndexSet NONE = new CompletionIndexSet(new TreeMap<>());

  private static final Pattern RANGE = Pattern.compile("([0-9]{1,10})(?:-([0-9]{1,10}))?");

  /** Maps the first index of each range to its last. Ranges never overlap or touch. */
  private final TreeMap<Integer, Integer> ranges;

  private CompletionIndexSet(TreeMap<Integer, Integer> ranges) {
    this.ranges = ranges;
  }

  /** Parses the text, ignoring malformed ranges and indexes at or above {@code completions}. */
  static CompletionIndexSet parse(@Nullable String text, int completions) {
    TreeMap<Integer, Integer> out = new TreeMap<>();
    for (String part : text == null ? new String[0] : text.split(",", -1)) {
      Matcher matcher = RANGE.matcher(part);
      if (matcher.matches()) {
        long first = Long.parseLong(matcher.group(1));
        long last = matcher.group(2) == null ? first : Long.parseLong(matcher.group(2));
        if (first <= last && first < completions) {
          add(out, (int) first, (int) Math.min(last, completions - 1));
        }
      }
    }
    return new CompletionIndexSet(out);
  }

  private static void add(TreeMap<Integer, Integer> into, int from, int to) {
    int first = from;
    int last = to;
    Map.Entry<Integer, Integer> before = into.floorEntry(first);
    if (before != null && before.getValue() >= first - 1) {
      first = before.getKey();
      last = Math.max(last, before.getValue());
    }
    Map.Entry<Integer, Integer> next = into.higherEntry(first);
    while (next != null && next.getKey() <= last + 1) {
      last = Math.max(last, next.getValue());
      into.remove(next.getKey());
      next = into.higherEntry(first);
    }
    into.put(first, last);
  }

  boolean contains(int index) {
    Map.Entry<Integer, Integer> range = ranges.floorEntry(index);
    return range != null && range.getValue() >= index;
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  int size() {
    int size = 0;
    for (Map.Entry<Integer, Integer> range : ranges.entrySet()) {
      size += range.getValue() - range.getKey() + 1;
    }
    return size;
  }

  CompletionIndexSet with(Collection<Integer> indexes) {
    TreeMap<Integer, Integer> out = new TreeMap<>(ranges);
    indexes.forEach(index -> add(out, index, index));
    return new CompletionIndexSet(out);
  }

  CompletionIndexSet with(CompletionIndexSet other) {
    TreeMap<Integer, Integer> out = new TreeMap<>(ranges);
    other.ranges.forEach((first, last) -> add(out, first, last));
    return new CompletionIndexSet(out);
  }

  /** Returns the number of indexes in both sets. */
  int intersectionSize(CompletionIndexSet other) {
    return size() + other.size() - with(other).size();
  }

  /** Returns up to {@code count} of the lowest missing indexes below {@code completions}. */
  List<Integer> firstMissing(int count, int completions) {
    List<Integer> out = new ArrayList<>();
    int index = 0;
    while (index < completions && out.size() < count) {
      Map.Entry<Integer, Integer> range = ranges.floorEntry(index);
      if (range != null && range.getValue() >= index) {
        index = range.getValue() + 1;
      } else {
        out.add(index++);
      }
    }
    return out;
  }

  /** Returns the text form. Two consecutive indexes are written {@code 1,2}, three {@code 1-3}. */
  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(",");
    ranges.forEach((first, last) -> {
      int more = last - first;
      text.add(more == 0 ? Integer.toString(first) : first + (more == 1 ? "," : "-") + last);
    });
    return text.toString();
  }
}
