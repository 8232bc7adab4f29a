package kontiki.orchestrator.api.cel.internal.runtime;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import java.util.List;
import kontiki.orchestrator.api.cel.internal.runtime.CelCostEstimator.Estimate;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the worst-case cost of one function call from the sizes of its arguments (cel-go,
 * checker/cost.go and ext; apiserver, pkg/cel/library/cost.go).
 */
final class CelCallCosts {
  private static final double TRAVERSAL_COST_FACTOR = 0.1;
  private static final double REGEX_COST_FACTOR = 0.25;
  private static final double FORMAT_REGEX_LENGTH = 128;

  /** The cost of comparing two IPv6 addresses. */
  private static final double ADDRESS_COMPARISON = 4;

  /**
   * @param cost the cost of the call without that of its arguments
   * @param resultSize the maximum size of the result, or null if it is not known
   */
  record CallCost(double cost, @Nullable Double resultSize) {}

  private final CelCostEstimator estimator;
  private final List<Estimate> arguments;
  private final double first;
  private final double last;

  /**
   * @param arguments the arguments, starting with the receiver for a member function
   */
  CelCallCosts(CelCostEstimator estimator, List<Estimate> arguments) {
    this.estimator = estimator;
    this.arguments = arguments;
    this.first = arguments.isEmpty() ? 0 : arguments.getFirst().size();
    this.last = arguments.isEmpty() ? 0 : arguments.getLast().size();
  }

  CallCost of(CelExpr.CelCall call) {
    boolean isMember = call.target().isPresent();
    return switch (call.function()) {
      case "_==_" -> cost(isOpaque(type(0)) ? 1 : traversal(Math.min(first, last)));
      case "_!=_" -> cost(traversal(Math.min(first, last)));
      case "_<_", "_<=_", "_>_", "_>=_" ->
          cost(
              mayBeText()
                  ? Math.max(traversal(Math.min(first, last)), isText(type(0)) ? 0 : 1)
                  : 1);
      case "_+_" -> add();
      case "@in" -> cost(type(1).kind() == CelKind.MAP ? 1 : last);
      case "startsWith", "endsWith" -> cost(traversal(last));
      case "contains" -> cost(traversal(first) * traversal(last));
      case "matches" -> cost(isMember ? regex() : 1);
      case "find", "findAll" -> new CallCost(regex(), first);
      case "bytes" ->
          mayBe(0, CelKind.STRING) ? new CallCost(traversal(first), 4 * first) : cost(1);
      case "string" ->
          mayBe(0, CelKind.BYTES) ? new CallCost(Math.max(traversal(first), 1), first) : cost(1);
      case "strings.quote" -> new CallCost(traversal(first), 2 * first + 2);
      case "lowerAscii", "upperAscii", "substring", "trim", "url", "jsonpatch.escapeKey" ->
          new CallCost(traversal(first), first);
      case "format", "cidr", "isIP", "isCIDR", "quantity", "isQuantity", "semver", "isSemver" ->
          cost(traversal(first));
      case "ip" -> cost(isMember ? 1 : traversal(first));
      case "ip.isCanonical" -> cost(traversal(2 * first));
      case "containsIP" -> cost(ADDRESS_COMPARISON + parsingCost());
      case "containsCIDR" -> cost(1.5 * ADDRESS_COMPARISON + 1 + parsingCost());
      case "validate" -> cost(traversal(last) * FORMAT_REGEX_LENGTH * REGEX_COST_FACTOR);
      case "replace" -> replace();
      case "split" -> new CallCost(traversal(2 * first), constant(2, first));
      case "join" -> join();
      case "isSorted", "sum", "min", "max", "indexOf", "lastIndexOf" -> cost(scan());
      case "sets.contains", "sets.intersects" -> cost(first * last + 1);
      case "sets.equivalent" -> cost(2 * first * last + 1);
      case "lists.range" -> newList(1, constant(0, CelCostEstimator.UNBOUNDED));
      case "slice" -> newList(1, Math.max(constant(2, first) - constant(1, 0), 0));
      case "reverse" -> newList(1, first);
      case "flatten" ->
          newList(arguments.size() == 1 ? 1 : constant(1, CelCostEstimator.UNBOUNDED), first);
      case "distinct" -> newList(2, first * first);
      case "sort" -> newList(hasTextItems() ? 2 + TRAVERSAL_COST_FACTOR : 2, first * first);
      default -> cost(1);
    };
  }

  private static CallCost cost(double cost) {
    return new CallCost(cost, null);
  }

  private static CallCost newList(double costPerItem, double size) {
    return new CallCost(Math.ceil(size * costPerItem) + 1 + CelRuntimeCosts.LIST, size);
  }

  private static double traversal(double size) {
    return Math.ceil(size * TRAVERSAL_COST_FACTOR);
  }

  private CelType type(int index) {
    return estimator.type(arguments.get(index).expr());
  }

  private boolean mayBe(int index, CelKind kind) {
    return type(index).kind() == kind || type(index).kind() == CelKind.DYN;
  }

  private boolean mayBeText() {
    return mayBe(0, CelKind.STRING) && mayBe(1, CelKind.STRING)
        || mayBe(0, CelKind.BYTES) && mayBe(1, CelKind.BYTES);
  }

  private static boolean isText(CelType type) {
    return type.kind() == CelKind.STRING || type.kind() == CelKind.BYTES;
  }

  private static boolean isOpaque(CelType type) {
    return type instanceof OpaqueType && !type.name().equals(OptionalType.NAME);
  }

  private boolean hasTextItems() {
    return type(0).parameters().stream().anyMatch(CelCallCosts::isText);
  }

  /** Returns the value of an argument that is a non-negative integer literal, or the fallback. */
  private double constant(int index, double fallback) {
    if (index >= arguments.size()) {
      return fallback;
    }
    CelConstant constant = arguments.get(index).expr().constantOrDefault();
    return constant.getKind() == CelConstant.Kind.INT64_VALUE && constant.int64Value() >= 0
        ? (double) constant.int64Value()
        : fallback;
  }

  private double regex() {
    return traversal(first + 1) * Math.ceil(arguments.get(1).size() * REGEX_COST_FACTOR);
  }

  private double parsingCost() {
    return mayBe(1, CelKind.STRING) ? traversal(last) : 0;
  }

  private CallCost add() {
    if (mayBeText()) {
      return new CallCost(traversal(first + last), first + last);
    }
    return mayBe(0, CelKind.LIST) && mayBe(1, CelKind.LIST)
        ? new CallCost(1, first + last)
        : cost(1);
  }

  private double scan() {
    if (type(0).kind() != CelKind.LIST) {
      return traversal(first);
    }
    return first * (1 + (hasTextItems() ? traversal(estimator.itemSize(arguments.getFirst())) : 0));
  }

  private CallCost replace() {
    Estimate target = arguments.get(1);
    double shortest = target.expr().getKind() == CelExpr.ExprKind.Kind.CONSTANT ? target.size() : 0;
    double replacement = arguments.get(2).size();
    double size =
        shortest == 0
            ? (first + 1) * replacement + first
            : replacement <= shortest ? first : Math.ceil(first / shortest) * replacement;
    return new CallCost(traversal(2 * first), size);
  }

  private CallCost join() {
    double separators = arguments.size() > 1 ? last * Math.max(first - 1, 0) : 0;
    double size = first * estimator.itemSize(arguments.getFirst()) + separators;
    return new CallCost(traversal(size), size);
  }
}
