package kontiki.orchestrator.api.cel;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.values.CelByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * The runtime cost of function calls, as counted by cel-go (interpreter/runtimecost.go) and
 * Kubernetes (pkg/cel/library/cost.go).
 */
final class Costs {
  static final long LIST = 10;
  static final long MAP = 30;
  static final long STRUCT = 40;

  /** Chosen so that one expression can make two authorization checks. */
  private static final long AUTHORIZATION = 350_000;

  private static final double TRAVERSAL = 0.1;
  private static final double REGEX = 0.25;
  private static final double MUCH = 10_000;

  private Costs() {}

  /**
   * Returns the cost of a call before it is made.
   *
   * @param arguments the arguments, starting with the receiver for a member function
   */
  static long of(String function, Object[] arguments) {
    return switch (function) {
      case "check" -> AUTHORIZATION;
      case "fieldSelector", "labelSelector" ->
          LIST + once(arguments[1]) + up(Values.size(arguments[1]) * 0.5 * (LIST + STRUCT));
      case "isSorted", "sum", "max", "min", "indexOf", "lastIndexOf" -> through(arguments[0]);
      case "sort", "distinct", "flatten", "reverse", "slice" -> through(arguments[0]) + LIST;
      case "lists.range" -> arguments[0] instanceof Long end ? Math.max(end, 0) + LIST : 1;
      case "sets.contains", "sets.equivalent", "sets.intersects" ->
          Values.size(arguments[0]) * Values.size(arguments[1]);
      case "startsWith", "endsWith", "bytes", "strings.quote", "format", "url", "isURL" ->
          once(arguments[0]);
      case "lowerAscii", "upperAscii", "substring", "trim", "charAt", "jsonpatch.escapeKey" ->
          once(arguments[0]);
      case "isIP", "ip", "isCIDR", "cidr", "quantity", "isQuantity", "semver", "isSemver" ->
          once(arguments[0]);
      case "string" -> arguments[0] instanceof CelByteString ? once(arguments[0]) : 1;
      case "replace" -> up(Values.size(arguments[0]) * 2 * TRAVERSAL) + growth(arguments);
      case "split", "ip.isCanonical" -> up(Values.size(arguments[0]) * 2 * TRAVERSAL);
      case "join" -> through(arguments[0]) * 2;
      case "matches", "find", "findAll" -> matching(arguments[0], Values.size(arguments[1]));
      case "validate" -> matching(arguments[1], 128);
      case "contains" -> once(arguments[0]) * once(arguments[1]);
      case "containsIP", "containsCIDR" -> 8;
      case "_+_" ->
          isText(arguments[0])
              ? up((Values.size(arguments[0]) + Values.size(arguments[1])) * TRAVERSAL)
              : 1;
      case "_<_", "_<=_", "_>_", "_>=_" ->
          isText(arguments[0]) ? Math.min(once(arguments[0]), once(arguments[1])) : 1;
      default -> 1;
    };
  }

  private static boolean isText(Object value) {
    return value instanceof String || value instanceof CelByteString;
  }

  private static long up(double cost) {
    return (long) Math.ceil(cost);
  }

  private static long once(Object value) {
    return up(Values.size(value) * TRAVERSAL);
  }

  /**
   * Returns the cost of the growth of a string in {@code replace()}. Kubernetes does not charge for
   * this. Large growth is charged here, because two strings from one object could otherwise produce
   * a result that exhausts memory.
   */
  private static long growth(Object[] arguments) {
    double part = Values.size(arguments[1]);
    double longer = Values.size(arguments[2]) - part;
    double places = (Values.size(arguments[0]) + 1) / Math.max(1, part);
    return longer * places > MUCH ? up(longer * places * TRAVERSAL) : 0;
  }

  private static long matching(Object text, long expression) {
    return up((1.0 + Values.size(text)) * TRAVERSAL) * up(expression * REGEX);
  }

  /** Returns the cost of traversing a value recursively. */
  private static long through(Object value) {
    if (isText(value)) {
      return (long) (Values.size(value) * TRAVERSAL);
    }
    if (value instanceof UnsignedLong || !(value instanceof List<?>) && !Values.isMap(value)) {
      return 1;
    }
    long cost = 0;
    for (Iterator<?> parts = Values.iterate(value); parts.hasNext(); ) {
      Object part = parts.next();
      cost += through(Values.of(part));
      if (Values.isMap(value)) {
        cost += through(Objects.requireNonNull(Values.find(value, Values.of(part))));
      }
    }
    return cost;
  }
}
