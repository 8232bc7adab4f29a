package kontiki.orchestrator.api.cel;

import static kontiki.orchestrator.api.cel.Kind.ANY;
import static kontiki.orchestrator.api.cel.Kind.BOOL;
import static kontiki.orchestrator.api.cel.Kind.DOUBLE;
import static kontiki.orchestrator.api.cel.Kind.DURATION;
import static kontiki.orchestrator.api.cel.Kind.INT;
import static kontiki.orchestrator.api.cel.Kind.ITEM;
import static kontiki.orchestrator.api.cel.Kind.STRING;
import static kontiki.orchestrator.api.cel.Kind.UINT;

import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelByteString;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The CEL list functions: those of Kubernetes (apiserver, pkg/cel/library/lists.go) and those of
 * cel-go's list extension (ext/lists.go), which cel-java declares.
 */
final class ListFunctions {
  private static final Kind TIMESTAMP = new Kind(SimpleType.TIMESTAMP, Instant.class);
  private static final Kind BYTES = new Kind(SimpleType.BYTES, CelByteString.class);
  private static final Kind ITEMS = Kind.listOf(ITEM);
  private static final int LONGEST_RANGE = 1_000_000;

  private ListFunctions() {}

  static void addTo(Functions functions) {
    for (Kind item : List.of(INT, UINT, DOUBLE, BOOL, DURATION, TIMESTAMP, STRING, BYTES)) {
      Kind items = Kind.listOf(item);
      functions
          .member("isSorted", BOOL, of -> isSorted(items(of[0])), items)
          .member("min", item, of -> outermost("min", items(of[0]), 1), items)
          .member("max", item, of -> outermost("max", items(of[0]), -1), items);
    }
    for (Kind item : List.of(INT, UINT, DOUBLE, DURATION)) {
      functions.member("sum", item, of -> sum(functions, items(of[0])), Kind.listOf(item));
    }
    functions
        .member("indexOf", INT, of -> (long) indexOf(items(of[0]), of[1]), ITEMS, ITEM)
        .member("lastIndexOf", INT, of -> lastIndexOf(items(of[0]), of[1]), ITEMS, ITEM)
        .does("distinct", of -> distinct(items(of[0])), ITEMS)
        .does("flatten", of -> flat(items(of[0]), 1), ITEMS)
        .does("flatten", of -> flat(items(of[0]), (Long) of[1]), ITEMS, INT)
        .does("lists.range", of -> range((Long) of[0]), INT)
        .does("reverse", of -> items(of[0]).reversed(), ITEMS)
        .does("slice", of -> slice(items(of[0]), (Long) of[1], (Long) of[2]), ITEMS, INT, INT)
        .does("sort", of -> sorted(items(of[0])), ITEMS)
        .does("first", of -> Access.item(of[0], 0L), Kind.listOf(ANY))
        .does("last", of -> Access.item(of[0], items(of[0]).size() - 1L), Kind.listOf(ANY));
  }

  private static List<Object> items(Object list) {
    List<Object> items = new Values.Growing();
    ((List<?>) list).forEach(item -> items.add(Values.of(item)));
    return items;
  }

  private static boolean isSorted(List<Object> items) {
    for (int i = 1; i < items.size(); i++) {
      if (Values.order(items.get(i - 1), items.get(i)) > 0) {
        return false;
      }
    }
    return true;
  }

  private static Object outermost(String name, List<Object> items, int sign) {
    if (items.isEmpty()) {
      throw new EvaluationException(name + " called on empty list");
    }
    Object best = items.getFirst();
    for (Object item : items) {
      best = Values.order(item, best) * sign < 0 ? item : best;
    }
    return best;
  }

  private static Object sum(Functions functions, List<Object> items) {
    Object sum = items.isEmpty() ? 0L : items.getFirst();
    for (int i = 1; i < items.size(); i++) {
      sum = functions.call("_+_", new Object[] {sum, items.get(i)});
    }
    return sum;
  }

  private static int indexOf(List<Object> items, Object wanted) {
    Meter meter = new Meter();
    return IntStream.range(0, items.size())
        .filter(i -> Values.equal(items.get(i), wanted, meter))
        .findFirst()
        .orElse(-1);
  }

  private static long lastIndexOf(List<Object> items, Object wanted) {
    int fromEnd = indexOf(items.reversed(), wanted);
    return fromEnd < 0 ? -1 : items.size() - 1 - fromEnd;
  }

  private static List<Object> distinct(List<Object> items) {
    List<Object> made = new Values.Growing();
    made.addAll(new LinkedHashSet<>(items));
    return made;
  }

  private static List<Object> flat(List<Object> items, long depth) {
    List<Object> flat = new Values.Growing();
    for (Object item : items) {
      if (depth > 0 && item instanceof List<?> inner) {
        flat.addAll(flat(items(inner), depth - 1));
      } else {
        flat.add(item);
      }
    }
    return flat;
  }

  private static List<Object> range(long end) {
    if (end > LONGEST_RANGE) {
      throw new EvaluationException("lists.range: " + end + " is too large");
    }
    List<Object> range = new Values.Growing();
    for (long i = 0; i < end; i++) {
      range.add(i);
    }
    return range;
  }

  private static List<Object> slice(List<Object> items, long from, long to) {
    if (from < 0 || to < from || to > items.size()) {
      throw new EvaluationException(
          "cannot slice(%d, %d), list is length %d".formatted(from, to, items.size()));
    }
    return items.subList((int) from, (int) to);
  }

  private static List<Object> sorted(List<Object> items) {
    items.sort(Values::order);
    return items;
  }
}
