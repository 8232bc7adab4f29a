package kontiki.orchestrator.api.cel.internal.runtime;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.CelSelect;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.internal.schema.SchemaSizeEstimator;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Statically estimates the worst-case cost of an expression over a schema, with the same result as
 * Kubernetes (cel-go, checker/cost.go). A value whose size cannot be derived from the schema counts
 * as unbounded. An instance handles one expression on one thread.
 */
public final class CelCostEstimator {
  /** The size of a value that has no known bound. */
  static final double UNBOUNDED = 0x1p64;

  private static final Set<CelKind> SCALARS =
      Set.of(
          CelKind.BOOL,
          CelKind.DOUBLE,
          CelKind.DURATION,
          CelKind.INT,
          CelKind.TIMESTAMP,
          CelKind.UINT);

  private final CelAbstractSyntaxTree tree;
  private final JsonObject schema;
  private final boolean isResource;
  private final Map<String, Estimate> locals = new HashMap<>();

  /** The maximum sizes of the keys and values in a list or map that the expression builds. */
  record EntrySizes(double key, double value) {
    static @Nullable EntrySizes union(Estimate first, Estimate second) {
      EntrySizes one = first.entries();
      EntrySizes other = second.entries();
      return one == null || other == null
          ? null
          : new EntrySizes(Math.max(one.key, other.key), Math.max(one.value, other.value));
    }
  }

  /**
   * The estimate for a subexpression.
   *
   * @param size the maximum number of characters, items or keys of its value
   * @param path the variable and the fields that lead to its value, or empty if it is computed
   */
  record Estimate(
      CelExpr expr, double cost, double size, List<String> path, @Nullable EntrySizes entries) {}

  private CelCostEstimator(CelAbstractSyntaxTree tree, JsonObject schema, boolean isResource) {
    this.tree = tree;
    this.schema = schema;
    this.isResource = isResource;
  }

  /**
   * @param schema the schema of {@code self} and {@code oldSelf}
   * @param isResource whether the schema describes a whole resource, with a kind and a name
   */
  public static double of(CelAbstractSyntaxTree tree, JsonObject schema, boolean isResource) {
    return Math.min(
        new CelCostEstimator(tree, schema, isResource).visit(tree.getExpr()).cost(), UNBOUNDED);
  }

  CelType type(CelExpr expr) {
    return tree.getType(expr.id()).orElse(SimpleType.DYN);
  }

  /** Returns the maximum size of a list's items according to the schema. */
  double itemSize(Estimate list) {
    Long size = list.path().isEmpty() ? null : declaredSize(append(list.path(), "@items"));
    return size == null ? UNBOUNDED : size;
  }

  /** As in Kubernetes, the first step of a path stands for the root, whatever it is. */
  private @Nullable Long declaredSize(List<String> path) {
    return path.isEmpty()
        ? null
        : SchemaSizeEstimator.maxSizeAt(schema, isResource, path.subList(1, path.size()));
  }

  private static List<String> append(List<String> path, String step) {
    return Stream.concat(path.stream(), Stream.of(step)).toList();
  }

  /** Returns the size of a value from the schema, or else from its type, or else the fallback. */
  private double size(CelExpr expr, List<String> path, double fallback) {
    Long declared = declaredSize(path);
    if (declared != null) {
      return declared;
    }
    CelType type = type(expr);
    CelType value = type instanceof OptionalType ? type.parameters().getFirst() : type;
    return SCALARS.contains(value.kind()) ? 1 : fallback;
  }

  private Estimate atPath(CelExpr expr, double cost, List<String> path) {
    return new Estimate(expr, cost, size(expr, path, UNBOUNDED), path, null);
  }

  private Estimate visit(CelExpr expr) {
    return switch (expr.getKind()) {
      case CONSTANT -> new Estimate(expr, 0, constantSize(expr.constant()), List.of(), null);
      case IDENT -> variable(expr);
      case SELECT -> select(expr, expr.select());
      case CALL -> call(expr, expr.call());
      case LIST -> container(expr, CelRuntimeCosts.LIST, List.of(), expr.list().elements());
      case MAP ->
          container(
              expr,
              CelRuntimeCosts.MAP,
              expr.map().entries().stream().map(CelExpr.CelMap.Entry::key).toList(),
              expr.map().entries().stream().map(CelExpr.CelMap.Entry::value).toList());
      case COMPREHENSION -> macro(expr, expr.comprehension());
      case STRUCT, NOT_SET -> atPath(expr, CelRuntimeCosts.STRUCT, List.of());
    };
  }

  private static double constantSize(CelConstant constant) {
    return switch (constant.getKind()) {
      case STRING_VALUE -> CelValues.size(constant.stringValue());
      case BYTES_VALUE -> constant.bytesValue().size();
      default -> 1;
    };
  }

  private Estimate variable(CelExpr expr) {
    Estimate local = locals.get(expr.ident().name());
    return local == null
        ? atPath(expr, 1, List.of(expr.ident().name()))
        : new Estimate(
            expr, 1, size(expr, local.path(), local.size()), local.path(), local.entries());
  }

  private Estimate select(CelExpr expr, CelSelect select) {
    Estimate operand = visit(select.operand());
    if (select.testOnly()) {
      return atPath(expr, operand.cost(), List.of());
    }
    CelKind kind = type(select.operand()).kind();
    double cost = kind == CelKind.MAP || kind == CelKind.STRUCT ? 1 : 0;
    return atPath(expr, operand.cost() + cost, append(operand.path(), select.field()));
  }

  private Estimate container(
      CelExpr expr, double baseCost, List<CelExpr> keyExprs, List<CelExpr> valueExprs) {
    List<Estimate> keys = keyExprs.stream().map(this::visit).toList();
    List<Estimate> values = valueExprs.stream().map(this::visit).toList();
    EntrySizes entries = new EntrySizes(maxSize(keys), maxSize(values));
    return new Estimate(
        expr, baseCost + cost(keys) + cost(values), values.size(), List.of(), entries);
  }

  private static double maxSize(List<Estimate> values) {
    return values.stream().mapToDouble(Estimate::size).max().orElse(0);
  }

  private static double cost(List<Estimate> values) {
    return values.stream().mapToDouble(Estimate::cost).sum();
  }

  private Estimate macro(CelExpr expr, CelComprehension macro) {
    Estimate range = visit(macro.iterRange());
    Estimate initial = visit(macro.accuInit());
    Map<String, Estimate> outer = new HashMap<>(locals);
    locals.put(macro.accuVar(), initial);
    declareLoopVariables(macro, range);
    Estimate step = visit(macro.loopStep());
    double iterationCost = visit(macro.loopCondition()).cost() + step.cost();
    Estimate result = visit(macro.result());
    locals.clear();
    locals.putAll(outer);
    double cost =
        range.cost()
            + initial.cost()
            + result.cost()
            + Math.min(range.size() * iterationCost, UNBOUNDED);
    boolean onlyBindsVariable = macro.iterVar().startsWith("#");
    if (onlyBindsVariable) {
      return new Estimate(expr, cost, result.size(), List.of(), result.entries());
    }
    return switch (macro.accuInit().getKind()) {
      case LIST, MAP -> new Estimate(expr, cost, range.size(), List.of(), step.entries());
      default -> atPath(expr, cost, List.of());
    };
  }

  private void declareLoopVariables(CelComprehension macro, Estimate range) {
    boolean isList = type(macro.iterRange()).kind() == CelKind.LIST;
    EntrySizes sizes =
        range.entries() == null ? new EntrySizes(UNBOUNDED, UNBOUNDED) : range.entries();
    Estimate key =
        new Estimate(
            range.expr(),
            0,
            sizes.key(),
            append(range.path(), isList ? "@indices" : "@keys"),
            null);
    Estimate value =
        new Estimate(
            range.expr(),
            0,
            sizes.value(),
            append(range.path(), isList ? "@items" : "@values"),
            null);
    boolean hasTwoVariables = !macro.iterVar2().isEmpty();
    locals.put(macro.iterVar(), isList && !hasTwoVariables ? value : key);
    if (hasTwoVariables) {
      locals.put(macro.iterVar2(), value);
    }
  }

  private Estimate call(CelExpr expr, CelCall call) {
    List<Estimate> values =
        Stream.concat(call.target().stream(), call.args().stream()).map(this::visit).toList();
    double argumentCost = cost(values);
    return switch (call.function()) {
      case "_&&_", "_||_" -> atPath(expr, argumentCost, List.of());
      case "dyn" ->
          new Estimate(
              expr,
              argumentCost + 1,
              values.getFirst().size(),
              List.of(),
              values.getFirst().entries());
      case "_?_:_" -> {
        Estimate then = values.get(1);
        Estimate otherwise = values.get(2);
        double cost = values.getFirst().cost() + Math.max(then.cost(), otherwise.cost());
        yield new Estimate(
            expr,
            cost,
            Math.max(then.size(), otherwise.size()),
            List.of(),
            EntrySizes.union(then, otherwise));
      }
      case "_[_]" -> index(expr, values.getFirst(), argumentCost + 1);
      default -> {
        CelCallCosts.CallCost own = new CelCallCosts(this, values).of(call);
        Double size = own.resultSize();
        yield new Estimate(
            expr,
            argumentCost + own.cost(),
            size == null ? size(expr, List.of(), UNBOUNDED) : Math.min(size, UNBOUNDED),
            List.of(),
            call.function().equals("_+_")
                ? EntrySizes.union(values.getFirst(), values.getLast())
                : null);
      }
    };
  }

  private Estimate index(CelExpr expr, Estimate container, double cost) {
    CelType type = type(container.expr());
    if (type instanceof OptionalType) {
      return atPath(expr, cost, List.of());
    }
    List<String> path =
        append(container.path(), type.kind() == CelKind.LIST ? "@items" : "@values");
    EntrySizes entries = container.entries();
    return entries == null
        ? atPath(expr, cost, path)
        : new Estimate(expr, cost, entries.value(), path, null);
  }
}
