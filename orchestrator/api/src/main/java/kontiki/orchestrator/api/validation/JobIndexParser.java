package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.Json;
import org.jspecify.annotations.Nullable;

/** Parses lists of Job completion indexes, such as {@code 1,3-5,7}. Stateless. */
final class JobIndexParser {
  /** At most 18 digits, which always fit in a long. */
  private static final Pattern NUMBER = Pattern.compile("[+]?[0-9]{1,18}");

  /** An inclusive range of indexes, with its parse error, which is null if the range is valid. */
  private record Interval(long first, long last, @Nullable String problem) {}

  private JobIndexParser() {}

  /** Returns Kubernetes' error message for an invalid index list, or null if the list is valid. */
  static @Nullable String problem(String text, long completions) {
    long last = -1;
    for (Interval each : intervals(text, completions)) {
      if (each.problem() != null) {
        return each.problem();
      }
      if (last >= each.first()) {
        return orderError(last, each.first());
      }
      last = each.last();
    }
    return null;
  }

  /** Returns the number of indexes in a valid list. */
  static long count(String text, long completions) {
    return intervals(text, completions).stream()
        .mapToLong(each -> each.last() - each.first() + 1)
        .sum();
  }

  /** Returns the first index in both ascending lists, or -1. Invalid intervals are skipped. */
  static long firstOverlap(String one, String other, long completions) {
    List<Interval> left = intervals(one, completions);
    List<Interval> right = intervals(other, completions);
    int i = 0;
    int j = 0;
    while (i < left.size() && j < right.size()) {
      Interval a = left.get(i);
      Interval b = right.get(j);
      if (a.problem() != null || (b.problem() == null && a.last() < b.first())) {
        i++;
      } else if (b.problem() != null || b.last() < a.first()) {
        j++;
      } else {
        return Math.max(a.first(), b.first());
      }
    }
    return -1;
  }

  private static String orderError(long previous, long current) {
    return "non-increasing order, previous: " + previous + ", current: " + current;
  }

  private static List<Interval> intervals(String text, long completions) {
    List<Interval> intervals = new ArrayList<>();
    for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      intervals.add(interval(part, completions));
    }
    return intervals;
  }

  private static Interval interval(String text, long completions) {
    String[] ends = text.split("-", -1);
    if (ends.length > 2) {
      return new Interval(
          0,
          0,
          "the fragment "
              + Json.writeText(text)
              + " violates the requirement that an index interval can have at most two parts"
              + " separated by '-'");
    }
    for (String end : ends) {
      if (!NUMBER.matcher(end).matches()) {
        return new Interval(
            0, 0, "cannot convert string to integer for index: " + Json.writeText(end));
      }
      if (Long.parseLong(end) >= completions) {
        return new Interval(0, 0, "too large index: " + Json.writeText(end));
      }
    }
    long first = Long.parseLong(ends[0]);
    long last = Long.parseLong(ends[ends.length - 1]);
    boolean outOfOrder = ends.length == 2 && first >= last;
    return new Interval(first, last, outOfOrder ? orderError(first, last) : null);
  }
}
