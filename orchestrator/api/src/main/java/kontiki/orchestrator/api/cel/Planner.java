package kontiki.orchestrator.api.cel;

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
import org.jspecify.annotations.Nullable;

/**
 * Compiles a type-checked AST into a tree of executable nodes. An instance handles one expression
 * on one thread.
 */
final class Planner {
  private final CelAbstractSyntaxTree tree;
  private final Functions functions;
  private final Map<String, Integer> scope = new HashMap<>();
  private int locals;

  Planner(CelAbstractSyntaxTree tree, Functions functions) {
    this.tree = tree;
    this.functions = functions;
  }

  Program plan() {
    return plan(tree.getExpr());
  }

  /** Returns the number of frame slots that the expression's macros need. */
  int locals() {
    return locals;
  }

  private Program plan(CelExpr part) {
    return switch (part.getKind()) {
      case CONSTANT -> constant(part.constant());
      case IDENT -> typed(part, name(part, part.ident().name()));
      case SELECT -> typed(part, select(part, part.select()));
      case CALL -> typed(part, call(part.call()));
      case LIST -> list(part.list());
      case MAP -> map(part.map());
      case STRUCT -> struct(part);
      case COMPREHENSION -> macro(part.comprehension());
      case NOT_SET -> throw new IllegalStateException("expression kind is not set");
    };
  }

  private static Program constant(CelConstant constant) {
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
  private Program typed(CelExpr part, Program program) {
    UnaryOperator<Object> conversion = Conversions.to(tree.getType(part.id()).orElse(null));
    return conversion == null ? program : frame -> conversion.apply(program.run(frame));
  }

  private Program name(CelExpr part, String written) {
    Integer local = scope.get(written);
    if (local != null) {
      int at = local;
      return frame -> {
        frame.meter().charge(1);
        return frame.local(at);
      };
    }
    if (tree.getType(part.id()).orElse(null) instanceof TypeType type) {
      TypeName named = new TypeName(type.containingTypeName());
      return frame -> named;
    }
    String name = tree.getReference(part.id()).map(CelReference::name).orElse(written);
    return frame -> {
      frame.meter().charge(1);
      return frame.variable(name);
    };
  }

  private Program select(CelExpr part, CelSelect select) {
    if (tree.getReference(part.id()).isPresent()) {
      return name(part, select.field());
    }
    Program operand = plan(select.operand());
    String field = select.field();
    if (select.testOnly()) {
      return frame -> Access.field(operand.run(frame), field).isPresent();
    }
    return frame -> {
      Object owner = operand.run(frame);
      frame.meter().charge(1);
      Optional<Object> value = Access.field(owner, field);
      if (owner instanceof Optional<?>) {
        return value;
      }
      return value.orElseThrow(() -> new EvaluationException("no such key: " + field));
    };
  }

  private Program call(CelCall call) {
    List<Program> arguments = new ArrayList<>();
    call.target().ifPresent(target -> arguments.add(plan(target)));
    call.args().forEach(argument -> arguments.add(plan(argument)));
    String name = call.function();
    Program first = arguments.isEmpty() ? frame -> NullValue.NULL_VALUE : arguments.getFirst();
    Program last = arguments.isEmpty() ? first : arguments.getLast();
    return switch (name) {
      case "_&&_" -> frame -> Logic.settle(first, last, frame, false);
      case "_||_" -> frame -> Logic.settle(first, last, frame, true);
      case "_?_:_" -> {
        Program then = arguments.get(1);
        yield frame -> Logic.truth(first.run(frame)) ? then.run(frame) : last.run(frame);
      }
      case "@not_strictly_false" -> frame -> Logic.mayBeTrue(first, frame);
      case "_==_" -> frame -> Logic.equal(first, last, frame);
      case "_!=_" -> frame -> !Logic.equal(first, last, frame);
      case "@in" -> frame -> Logic.contains(first, last, frame);
      case "or", "orValue" -> frame -> Access.otherwise(first.run(frame), name, last, frame);
      case "_+_" ->
          isResult(call.args().getFirst())
              ? frame -> appended(first, last, frame)
              : frame -> strict(name, arguments, frame);
      default -> frame -> strict(name, arguments, frame);
    };
  }

  private Object strict(String name, List<Program> arguments, Program.Frame frame) {
    Object[] values = new Object[arguments.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments.get(i).run(frame);
    }
    frame.meter().charge(Costs.of(name, values));
    return functions.call(name, values);
  }

  /** Returns whether the expression is a macro's accumulator, which user code cannot reference. */
  private static boolean isResult(CelExpr part) {
    return part.getKind() == CelExpr.ExprKind.Kind.IDENT && part.ident().name().startsWith("@");
  }

  private Object appended(Program list, Program more, Program.Frame frame) {
    Object before = list.run(frame);
    Object added = more.run(frame);
    frame.meter().charge(1);
    if (before instanceof Values.Growing growing && added instanceof List<?> items) {
      items.forEach(item -> growing.add(Values.of(item)));
      return growing;
    }
    return functions.call("_+_", new Object[] {before, added});
  }

  private Program list(CelExpr.CelList list) {
    List<Program> items = list.elements().stream().map(this::plan).toList();
    List<Integer> optional = list.optionalIndices();
    return frame -> {
      frame.meter().charge(Costs.LIST);
      List<Object> made = new Values.Growing();
      for (int i = 0; i < items.size(); i++) {
        Object item = items.get(i).run(frame);
        if (optional.contains(i)) {
          Access.optional(item).ifPresent(made::add);
        } else {
          made.add(item);
        }
      }
      return made;
    };
  }

  private record Entry(Program key, Program value, boolean optional) {}

  private Program map(CelExpr.CelMap map) {
    List<Entry> entries = new ArrayList<>();
    for (CelExpr.CelMap.Entry entry : map.entries()) {
      entries.add(new Entry(plan(entry.key()), plan(entry.value()), entry.optionalEntry()));
    }
    return frame -> {
      frame.meter().charge(Costs.MAP);
      return filled(new Values.GrowingMap(), entries, frame);
    };
  }

  private static Object filled(Values.GrowingMap made, List<Entry> entries, Program.Frame frame) {
    for (Entry entry : entries) {
      Object key = entry.key().run(frame);
      Object value = entry.value().run(frame);
      Optional<?> given = entry.optional() ? Access.optional(value) : Optional.of(value);
      given.ifPresent(present -> made.insert(key, present));
    }
    return made;
  }

  /**
   * Plans an object literal, {@code Type{field: value}}, which evaluates to a map of its fields.
   */
  private Program struct(CelExpr part) {
    String type = tree.getTypeOrThrow(part.id()).name();
    List<Entry> entries = new ArrayList<>();
    for (CelExpr.CelStruct.Entry entry : part.struct().entries()) {
      String name = Escaping.unescape(entry.fieldKey());
      entries.add(new Entry(frame -> name, plan(entry.value()), entry.optionalEntry()));
    }
    return frame -> {
      frame.meter().charge(Costs.STRUCT);
      return filled(new Values.Written(type), entries, frame);
    };
  }

  private Program macro(CelComprehension macro) {
    Program range = plan(macro.iterRange());
    Program initial = plan(macro.accuInit());
    Integer outerResult = scope.get(macro.accuVar());
    int result = enter(macro.accuVar());
    Integer outerFirst = scope.get(macro.iterVar());
    int first = enter(macro.iterVar());
    boolean two = !macro.iterVar2().isEmpty();
    Integer outerSecond = two ? scope.get(macro.iterVar2()) : null;
    int second = two ? enter(macro.iterVar2()) : -1;
    Program condition = plan(macro.loopCondition());
    Program step = plan(macro.loopStep());
    leave(macro.iterVar(), outerFirst);
    if (two) {
      leave(macro.iterVar2(), outerSecond);
    }
    Program end = plan(macro.result());
    leave(macro.accuVar(), outerResult);
    return new Macro(
        range,
        new Macro.Slots(first, second, result),
        new Macro.Steps(initial, condition, step, end));
  }

  private int enter(String name) {
    scope.put(name, locals);
    return locals++;
  }

  private void leave(String name, @Nullable Integer outer) {
    if (outer == null) {
      scope.remove(name);
    } else {
      scope.put(name, outer);
    }
  }
}
