package kontiki.orchestrator.api.cel.internal.runtime;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.CelSelect;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.internal.schema.CelIdentifierEscaper;
import kontiki.orchestrator.api.cel.internal.schema.SchemaSizeEstimator;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Statically estimates the worst-case cost of an expression over a schema (cel-go,
 * checker/cost.go). Unknown sizes count as small, so the result never exceeds Kubernetes' estimate.
 * An instance handles one expression on one thread.
 */
public final class CelCostEstimator {
  private static final double TRAVERSAL_COST_FACTOR = 0.1;
  private static final double REGEX_COST_FACTOR = 0.25;

  private final CelAbstractSyntaxTree tree;
  private final Map<String, Estimate> variables = new HashMap<>();

  /**
   * The estimated size and cost of a subexpression.
   *
   * @param schema the schema of its value, or null if unknown
   * @param size the maximum number of characters, items or keys
   * @param cost the cost of computing the value
   */
  private record Estimate(@Nullable JsonObject schema, double size, double cost) {
    Estimate withCost(double otherCost) {
      return new Estimate(schema, size, otherCost);
    }
  }

  private CelCostEstimator(CelAbstractSyntaxTree tree) {
    this.tree = tree;
  }

  /**
   * @param schema the schema of {@code self} and {@code oldSelf}
   */
  public static double of(CelAbstractSyntaxTree tree, JsonObject schema) {
    CelCostEstimator estimate = new CelCostEstimator(tree);
    estimate.variables.put("self", fromSchema(schema, 0));
    estimate.variables.put("oldSelf", fromSchema(schema, 0));
    return estimate.visit(tree.getExpr()).cost();
  }

  private static Estimate fromSchema(@Nullable JsonObject schema, double cost) {
    return new Estimate(schema, schema == null ? 0 : SchemaSizeEstimator.maxSize(schema), cost);
  }

  private static Estimate withoutSchema(double size, double cost) {
    return new Estimate(null, size, cost);
  }

  private Estimate visit(CelExpr expr) {
    return switch (expr.getKind()) {
      case CONSTANT -> withoutSchema(size(expr.constant()), 0);
      case IDENT -> variables.getOrDefault(expr.ident().name(), withoutSchema(1, 0)).withCost(1);
      case SELECT -> select(expr.select());
      case CALL -> call(expr, expr.call());
      case LIST ->
          withoutSchema(
              expr.list().elements().size(), CelRuntimeCosts.LIST + sum(expr.list().elements()));
      case MAP -> {
        double cost = CelRuntimeCosts.MAP;
        for (CelExpr.CelMap.Entry entry : expr.map().entries()) {
          cost += visit(entry.key()).cost() + visit(entry.value()).cost();
        }
        yield withoutSchema(expr.map().entries().size(), cost);
      }
      case COMPREHENSION -> macro(expr.comprehension());
      case STRUCT, NOT_SET -> withoutSchema(1, CelRuntimeCosts.STRUCT);
    };
  }

  private double sum(List<CelExpr> exprs) {
    return exprs.stream().mapToDouble(expr -> visit(expr).cost()).sum();
  }

  private static double size(CelConstant constant) {
    return switch (constant.getKind()) {
      case STRING_VALUE -> CelValues.size(constant.stringValue());
      case BYTES_VALUE -> constant.bytesValue().size();
      default -> 1;
    };
  }

  private Estimate select(CelSelect select) {
    Estimate operand = visit(select.operand());
    if (select.testOnly()) {
      return withoutSchema(1, operand.cost());
    }
    JsonObject schema = operand.schema();
    JsonObject property = null;
    if (schema != null) {
      JsonObject properties = schema.object("properties");
      property =
          properties == null
              ? schema.object("additionalProperties")
              : properties.object(CelIdentifierEscaper.unescape(select.field()));
    }
    return fromSchema(property, operand.cost() + 1);
  }

  /** Returns the schema of a list's items or a map's values. */
  private static @Nullable JsonObject elementSchema(Estimate container) {
    JsonObject schema = container.schema();
    if (schema == null) {
      return null;
    }
    JsonObject items = schema.object("items");
    return items == null ? schema.object("additionalProperties") : items;
  }

  private Estimate macro(CelComprehension macro) {
    Estimate range = visit(macro.iterRange());
    Estimate initial = visit(macro.accuInit());
    Map<String, Estimate> outer = new HashMap<>(variables);
    variables.put(macro.accuVar(), initial);
    boolean isMap =
        tree.getType(macro.iterRange().id()).filter(type -> type.kind() == CelKind.MAP).isPresent();
    Estimate item = fromSchema(elementSchema(range), 0);
    boolean hasTwoVars = !macro.iterVar2().isEmpty();
    variables.put(macro.iterVar(), hasTwoVars || isMap ? withoutSchema(0, 0) : item);
    if (hasTwoVars) {
      variables.put(macro.iterVar2(), item);
    }
    double iterationCost = visit(macro.loopCondition()).cost() + visit(macro.loopStep()).cost();
    double resultCost = visit(macro.result()).cost();
    variables.clear();
    variables.putAll(outer);
    boolean isList = macro.accuInit().getKind() == CelExpr.ExprKind.Kind.LIST;
    double cost = range.cost() + initial.cost() + range.size() * iterationCost + resultCost;
    return withoutSchema(isList ? range.size() : 1, cost);
  }

  private Estimate call(CelExpr expr, CelCall call) {
    List<Estimate> values =
        Stream.concat(call.target().stream(), call.args().stream()).map(this::visit).toList();
    double argumentCost = values.stream().mapToDouble(Estimate::cost).sum();
    double first = values.isEmpty() ? 1 : values.getFirst().size();
    double last = values.isEmpty() ? 1 : values.getLast().size();
    return switch (call.function()) {
      case "_&&_", "_||_" -> withoutSchema(1, argumentCost);
      case "_?_:_" -> {
        Estimate then = values.get(1);
        Estimate otherwise = values.get(2);
        Estimate larger = then.size() < otherwise.size() ? then : otherwise;
        yield larger.withCost(values.getFirst().cost() + Math.max(then.cost(), otherwise.cost()));
      }
      case "_[_]" -> fromSchema(elementSchema(values.getFirst()), argumentCost + 1);
      case "_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_" ->
          withoutSchema(1, argumentCost + Math.ceil(Math.min(first, last) * TRAVERSAL_COST_FACTOR));
      case "_+_" -> {
        boolean isText = tree.getType(expr.id()).filter(CelCostEstimator::isText).isPresent();
        yield withoutSchema(
            first + last, argumentCost + (isText ? (first + last) * TRAVERSAL_COST_FACTOR : 1));
      }
      case "@in" -> withoutSchema(1, argumentCost + (values.getLast().schema() == null ? 1 : last));
      case "startsWith", "endsWith" ->
          withoutSchema(1, argumentCost + last * TRAVERSAL_COST_FACTOR);
      case "contains" ->
          withoutSchema(
              1,
              argumentCost
                  + first * TRAVERSAL_COST_FACTOR * Math.ceil(last * TRAVERSAL_COST_FACTOR));
      case "matches", "find", "findAll" ->
          withoutSchema(
              first,
              argumentCost
                  + (first + 1) * TRAVERSAL_COST_FACTOR * Math.ceil(last * REGEX_COST_FACTOR));
      case "lowerAscii", "upperAscii", "substring", "trim", "url" ->
          withoutSchema(first, argumentCost + first * TRAVERSAL_COST_FACTOR);
      case "replace", "split" ->
          withoutSchema(first, argumentCost + 2 * first * TRAVERSAL_COST_FACTOR);
      case "isSorted", "sum", "min", "max" -> withoutSchema(1, argumentCost + first);
      default -> withoutSchema(1, argumentCost + 1);
    };
  }

  private static boolean isText(CelType type) {
    return type.kind() == CelKind.STRING || type.kind() == CelKind.BYTES;
  }
}
