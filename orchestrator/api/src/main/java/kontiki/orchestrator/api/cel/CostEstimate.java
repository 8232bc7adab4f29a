package kontiki.orchestrator.api.cel;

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
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Statically estimates the worst-case cost of an expression over a schema (cel-go,
 * checker/cost.go). Unknown sizes count as small, so the result never exceeds Kubernetes' estimate.
 * An instance handles one expression on one thread.
 */
final class CostEstimate {
  private static final double TRAVERSAL = 0.1;
  private static final double REGEX = 0.25;

  private final CelAbstractSyntaxTree tree;
  private final Map<String, Extent> variables = new HashMap<>();

  /**
   * The estimated size and cost of a subexpression.
   *
   * @param schema the schema of its value, or null if unknown
   * @param size the maximum number of characters, items or keys
   * @param cost the cost of computing the value
   */
  private record Extent(@Nullable JsonObject schema, double size, double cost) {
    Extent at(double otherCost) {
      return new Extent(schema, size, otherCost);
    }
  }

  private CostEstimate(CelAbstractSyntaxTree tree) {
    this.tree = tree;
  }

  /**
   * @param schema the schema of {@code self} and {@code oldSelf}
   */
  static double of(CelAbstractSyntaxTree tree, JsonObject schema) {
    CostEstimate estimate = new CostEstimate(tree);
    estimate.variables.put("self", known(schema, 0));
    estimate.variables.put("oldSelf", known(schema, 0));
    return estimate.extent(tree.getExpr()).cost();
  }

  private static Extent known(@Nullable JsonObject schema, double cost) {
    return new Extent(schema, schema == null ? 0 : SchemaSizes.most(schema), cost);
  }

  private static Extent plain(double size, double cost) {
    return new Extent(null, size, cost);
  }

  private Extent extent(CelExpr part) {
    return switch (part.getKind()) {
      case CONSTANT -> plain(size(part.constant()), 0);
      case IDENT -> variables.getOrDefault(part.ident().name(), plain(1, 0)).at(1);
      case SELECT -> select(part.select());
      case CALL -> call(part, part.call());
      case LIST -> plain(part.list().elements().size(), Costs.LIST + sum(part.list().elements()));
      case MAP -> {
        double cost = Costs.MAP;
        for (CelExpr.CelMap.Entry entry : part.map().entries()) {
          cost += extent(entry.key()).cost() + extent(entry.value()).cost();
        }
        yield plain(part.map().entries().size(), cost);
      }
      case COMPREHENSION -> macro(part.comprehension());
      case STRUCT, NOT_SET -> plain(1, Costs.STRUCT);
    };
  }

  private double sum(List<CelExpr> parts) {
    return parts.stream().mapToDouble(part -> extent(part).cost()).sum();
  }

  private static double size(CelConstant constant) {
    return switch (constant.getKind()) {
      case STRING_VALUE -> Values.size(constant.stringValue());
      case BYTES_VALUE -> constant.bytesValue().size();
      default -> 1;
    };
  }

  private Extent select(CelSelect select) {
    Extent owner = extent(select.operand());
    if (select.testOnly()) {
      return plain(1, owner.cost());
    }
    JsonObject schema = owner.schema();
    JsonObject property = null;
    if (schema != null) {
      JsonObject properties = schema.object("properties");
      property =
          properties == null
              ? schema.object("additionalProperties")
              : properties.object(Escaping.unescape(select.field()));
    }
    return known(property, owner.cost() + 1);
  }

  /** Returns the schema of a list's items or a map's values. */
  private static @Nullable JsonObject inside(Extent container) {
    JsonObject schema = container.schema();
    if (schema == null) {
      return null;
    }
    JsonObject items = schema.object("items");
    return items == null ? schema.object("additionalProperties") : items;
  }

  private Extent macro(CelComprehension macro) {
    Extent range = extent(macro.iterRange());
    Extent initial = extent(macro.accuInit());
    Map<String, Extent> outer = new HashMap<>(variables);
    variables.put(macro.accuVar(), initial);
    boolean isMap =
        tree.getType(macro.iterRange().id()).filter(type -> type.kind() == CelKind.MAP).isPresent();
    Extent item = known(inside(range), 0);
    boolean two = !macro.iterVar2().isEmpty();
    variables.put(macro.iterVar(), two || isMap ? plain(0, 0) : item);
    if (two) {
      variables.put(macro.iterVar2(), item);
    }
    double each = extent(macro.loopCondition()).cost() + extent(macro.loopStep()).cost();
    double end = extent(macro.result()).cost();
    variables.clear();
    variables.putAll(outer);
    boolean isList = macro.accuInit().getKind() == CelExpr.ExprKind.Kind.LIST;
    double cost = range.cost() + initial.cost() + range.size() * each + end;
    return plain(isList ? range.size() : 1, cost);
  }

  private Extent call(CelExpr part, CelCall call) {
    List<Extent> values =
        Stream.concat(call.target().stream(), call.args().stream()).map(this::extent).toList();
    double before = values.stream().mapToDouble(Extent::cost).sum();
    double first = values.isEmpty() ? 1 : values.getFirst().size();
    double last = values.isEmpty() ? 1 : values.getLast().size();
    return switch (call.function()) {
      case "_&&_", "_||_" -> plain(1, before);
      case "_?_:_" -> {
        Extent then = values.get(1);
        Extent otherwise = values.get(2);
        Extent larger = then.size() < otherwise.size() ? then : otherwise;
        yield larger.at(values.getFirst().cost() + Math.max(then.cost(), otherwise.cost()));
      }
      case "_[_]" -> known(inside(values.getFirst()), before + 1);
      case "_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_" ->
          plain(1, before + Math.ceil(Math.min(first, last) * TRAVERSAL));
      case "_+_" -> {
        boolean isText = tree.getType(part.id()).filter(CostEstimate::isText).isPresent();
        yield plain(first + last, before + (isText ? (first + last) * TRAVERSAL : 1));
      }
      case "@in" -> plain(1, before + (values.getLast().schema() == null ? 1 : last));
      case "startsWith", "endsWith" -> plain(1, before + last * TRAVERSAL);
      case "contains" -> plain(1, before + first * TRAVERSAL * Math.ceil(last * TRAVERSAL));
      case "matches", "find", "findAll" ->
          plain(first, before + (first + 1) * TRAVERSAL * Math.ceil(last * REGEX));
      case "lowerAscii", "upperAscii", "substring", "trim", "url" ->
          plain(first, before + first * TRAVERSAL);
      case "replace", "split" -> plain(first, before + 2 * first * TRAVERSAL);
      case "isSorted", "sum", "min", "max" -> plain(1, before + first);
      default -> plain(1, before + 1);
    };
  }

  private static boolean isText(CelType type) {
    return type.kind() == CelKind.STRING || type.kind() == CelKind.BYTES;
  }
}
