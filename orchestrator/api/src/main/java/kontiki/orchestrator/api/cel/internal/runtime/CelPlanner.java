package kontiki.orchestrator.api.cel.internal.runtime;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.CelSelect;
import dev.cel.common.ast.CelReference;
import dev.cel.common.types.TypeType;
import dev.cel.common.values.NullValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.schema.CelIdentifierEscaper;
import org.jspecify.annotations.Nullable;

/** Compiles one type-checked AST into a tree of executable nodes. Confined to one thread. */
public final class CelPlanner {
  private final CelAbstractSyntaxTree tree;
  private final CelFunctionRegistry functions;
  private final Map<String, Integer> scope = new HashMap<>();
  private int locals;

  public CelPlanner(CelAbstractSyntaxTree tree, CelFunctionRegistry functions) {
    this.tree = tree;
    this.functions = functions;
  }

  public CelEvalNode plan() {
    return plan(tree.getExpr());
  }

  /** Returns the number of frame slots that the expression's macros need. */
  public int locals() {
    return locals;
  }

  private CelEvalNode plan(CelExpr expr) {
    return switch (expr.getKind()) {
      case CONSTANT -> constant(expr.constant());
      case IDENT -> withConversion(expr, name(expr, expr.ident().name()));
      case SELECT -> withConversion(expr, select(expr, expr.select()));
      case CALL -> withConversion(expr, call(expr.call()));
      case LIST -> list(expr.list());
      case MAP -> map(expr.map());
      case STRUCT -> struct(expr);
      case COMPREHENSION -> macro(expr.comprehension());
      case NOT_SET -> throw new IllegalStateException("expression kind is not set");
    };
  }

  private static CelEvalNode constant(CelConstant constant) {
    Object value =
        switch (constant.getKind()) {
          case BOOLEAN_VALUE -> constant.booleanValue();
          case INT64_VALUE -> constant.int64Value();
          case UINT64_VALUE -> constant.uint64Value();
          case DOUBLE_VALUE -> constant.doubleValue();
          case STRING_VALUE -> constant.stringValue();
          case BYTES_VALUE -> constant.bytesValue();
          case NULL_VALUE -> NullValue.NULL_VALUE;
          case NOT_SET, TIMESTAMP_VALUE, DURATION_VALUE ->
              throw new IllegalStateException("unsupported constant kind " + constant.getKind());
        };
    return frame -> value;
  }

  /** Wraps a node to convert JSON strings and integers to the type that the schema declares. */
  private CelEvalNode withConversion(CelExpr expr, CelEvalNode program) {
    UnaryOperator<Object> conversion =
        SchemaValueConverter.forType(tree.getType(expr.id()).orElse(null));
    return conversion == null ? program : frame -> conversion.apply(program.run(frame));
  }

  private CelEvalNode name(CelExpr expr, String identifier) {
    Integer local = scope.get(identifier);
    if (local != null) {
      int slot = local;
      return frame -> {
        frame.meter().charge(1);
        return frame.local(slot);
      };
    }
    if (tree.getType(expr.id()).orElse(null) instanceof TypeType type) {
      CelTypeValue named = new CelTypeValue(type.containingTypeName());
      return frame -> named;
    }
    String name = tree.getReference(expr.id()).map(CelReference::name).orElse(identifier);
    return frame -> {
      frame.meter().charge(1);
      return frame.variable(name);
    };
  }

  private CelEvalNode select(CelExpr expr, CelSelect select) {
    if (tree.getReference(expr.id()).isPresent()) {
      return name(expr, select.field());
    }
    CelEvalNode operand = plan(select.operand());
    String field = select.field();
    if (select.testOnly()) {
      return frame -> FieldAccess.field(operand.run(frame), field).isPresent();
    }
    return frame -> {
      Object owner = operand.run(frame);
      frame.meter().charge(1);
      Optional<Object> value = FieldAccess.field(owner, field);
      if (owner instanceof Optional<?>) {
        return value;
      }
      return value.orElseThrow(() -> new EvaluationException("no such key: " + field));
    };
  }

  private CelEvalNode call(CelCall call) {
    List<CelEvalNode> arguments = new ArrayList<>();
    call.target().ifPresent(target -> arguments.add(plan(target)));
    call.args().forEach(argument -> arguments.add(plan(argument)));
    String name = call.function();
    CelEvalNode first = arguments.isEmpty() ? frame -> NullValue.NULL_VALUE : arguments.getFirst();
    CelEvalNode last = arguments.isEmpty() ? first : arguments.getLast();
    return switch (name) {
      case "_&&_" -> frame -> CelLogicalOperators.shortCircuit(first, last, frame, false);
      case "_||_" -> frame -> CelLogicalOperators.shortCircuit(first, last, frame, true);
      case "_?_:_" -> {
        CelEvalNode then = arguments.get(1);
        yield frame ->
            CelLogicalOperators.asBoolean(first.run(frame)) ? then.run(frame) : last.run(frame);
      }
      case "@not_strictly_false" -> frame -> CelLogicalOperators.notStrictlyFalse(first, frame);
      case "_==_" -> frame -> CelLogicalOperators.equal(first, last, frame);
      case "_!=_" -> frame -> !CelLogicalOperators.equal(first, last, frame);
      case "@in" -> frame -> CelLogicalOperators.contains(first, last, frame);
      case "or", "orValue" -> frame -> FieldAccess.orElse(first.run(frame), name, last, frame);
      case "_+_" ->
          isAccumulator(call.args().getFirst())
              ? frame -> append(first, last, frame)
              : frame -> callStrict(name, arguments, frame);
      default -> frame -> callStrict(name, arguments, frame);
    };
  }

  private Object callStrict(String name, List<CelEvalNode> arguments, CelEvalNode.Frame frame) {
    Object[] values = new Object[arguments.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments.get(i).run(frame);
    }
    frame.meter().charge(CelRuntimeCosts.of(name, values));
    return functions.call(name, values);
  }

  /** Returns whether the expression is a macro's accumulator, which user code cannot reference. */
  private static boolean isAccumulator(CelExpr expr) {
    return expr.getKind() == CelExpr.ExprKind.Kind.IDENT && expr.ident().name().startsWith("@");
  }

  private Object append(CelEvalNode list, CelEvalNode addition, CelEvalNode.Frame frame) {
    Object before = list.run(frame);
    Object added = addition.run(frame);
    frame.meter().charge(1);
    if (before instanceof CelValues.MutableList accumulator && added instanceof List<?> items) {
      items.forEach(item -> accumulator.add(CelValues.of(item)));
      return accumulator;
    }
    return functions.call("_+_", new Object[] {before, added});
  }

  private CelEvalNode list(CelExpr.CelList list) {
    List<CelEvalNode> items = list.elements().stream().map(this::plan).toList();
    List<Integer> optional = list.optionalIndices();
    return frame -> {
      frame.meter().charge(CelRuntimeCosts.LIST);
      List<Object> result = new CelValues.MutableList();
      for (int i = 0; i < items.size(); i++) {
        Object item = items.get(i).run(frame);
        if (optional.contains(i)) {
          FieldAccess.asOptional(item).ifPresent(result::add);
        } else {
          result.add(item);
        }
      }
      return result;
    };
  }

  private record Entry(CelEvalNode key, CelEvalNode value, boolean optional) {}

  private CelEvalNode map(CelExpr.CelMap map) {
    List<Entry> entries = new ArrayList<>();
    for (CelExpr.CelMap.Entry entry : map.entries()) {
      entries.add(new Entry(plan(entry.key()), plan(entry.value()), entry.optionalEntry()));
    }
    return frame -> {
      frame.meter().charge(CelRuntimeCosts.MAP);
      return fill(new CelValues.MutableMap(), entries, frame);
    };
  }

  private static Object fill(
      CelValues.MutableMap result, List<Entry> entries, CelEvalNode.Frame frame) {
    for (Entry entry : entries) {
      Object key = entry.key().run(frame);
      Object value = entry.value().run(frame);
      Optional<?> optionalValue =
          entry.optional() ? FieldAccess.asOptional(value) : Optional.of(value);
      optionalValue.ifPresent(present -> result.put(key, present));
    }
    return result;
  }

  /** Plans an object literal, {@code Type{field: value}}, which yields a map of its fields. */
  private CelEvalNode struct(CelExpr expr) {
    String type = tree.getTypeOrThrow(expr.id()).name();
    List<Entry> entries = new ArrayList<>();
    for (CelExpr.CelStruct.Entry entry : expr.struct().entries()) {
      String name = CelIdentifierEscaper.unescape(entry.fieldKey());
      entries.add(new Entry(frame -> name, plan(entry.value()), entry.optionalEntry()));
    }
    return frame -> {
      frame.meter().charge(CelRuntimeCosts.STRUCT);
      return fill(new CelValues.ObjectLiteral(type), entries, frame);
    };
  }

  private CelEvalNode macro(CelComprehension macro) {
    CelEvalNode range = plan(macro.iterRange());
    CelEvalNode initial = plan(macro.accuInit());
    Integer outerResult = scope.get(macro.accuVar());
    int result = declareLocal(macro.accuVar());
    Integer outerFirst = scope.get(macro.iterVar());
    int first = declareLocal(macro.iterVar());
    boolean hasTwoVars = !macro.iterVar2().isEmpty();
    Integer outerSecond = hasTwoVars ? scope.get(macro.iterVar2()) : null;
    int second = hasTwoVars ? declareLocal(macro.iterVar2()) : -1;
    CelEvalNode condition = plan(macro.loopCondition());
    CelEvalNode step = plan(macro.loopStep());
    restoreLocal(macro.iterVar(), outerFirst);
    if (hasTwoVars) {
      restoreLocal(macro.iterVar2(), outerSecond);
    }
    CelEvalNode end = plan(macro.result());
    restoreLocal(macro.accuVar(), outerResult);
    return new ComprehensionNode(
        range,
        new ComprehensionNode.VariableSlots(first, second, result),
        new ComprehensionNode.Loop(initial, condition, step, end));
  }

  private int declareLocal(String name) {
    scope.put(name, locals);
    return locals++;
  }

  private void restoreLocal(String name, @Nullable Integer outer) {
    if (outer == null) {
      scope.remove(name);
    } else {
      scope.put(name, outer);
    }
  }
}
