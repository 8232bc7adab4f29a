package kontiki.orchestrator.api.cel;

import java.util.List;

/**
 * The CEL functions {@code sets.contains}, {@code sets.equivalent} and {@code sets.intersects}
 * (cel-go, ext/sets.go).
 */
final class SetFunctions {
  private static final Kind LIST = Kind.listOf(Kind.ANY);

  private SetFunctions() {}

  static void addTo(Functions functions) {
    functions
        .does("sets.contains", of -> hasAll(of[0], of[1]), LIST, LIST)
        .does("sets.equivalent", of -> hasAll(of[0], of[1]) && hasAll(of[1], of[0]), LIST, LIST)
        .does("sets.intersects", of -> hasAny(of[0], of[1]), LIST, LIST);
  }

  private static boolean has(Object list, Object wanted, Meter meter) {
    for (Object item : (List<?>) list) {
      if (Values.equal(Values.of(item), Values.of(wanted), meter)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasAll(Object list, Object wanted) {
    Meter meter = new Meter();
    for (Object item : (List<?>) wanted) {
      if (!has(list, item, meter)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasAny(Object list, Object wanted) {
    Meter meter = new Meter();
    for (Object item : (List<?>) wanted) {
      if (has(list, item, meter)) {
        return true;
      }
    }
    return false;
  }
}
