package kontiki.orchestrator.api.cel;

import static kontiki.orchestrator.api.cel.Kind.ANY;
import static kontiki.orchestrator.api.cel.Kind.STRING;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Implements the standard CEL functions that must work on JSON trees, because the cel-java
 * implementations do not accept a {@code JsonObject}. The library already declares all of them.
 */
final class CoreFunctions {
  private static final Kind LIST = Kind.listOf(ANY);

  private CoreFunctions() {}

  static void addTo(Functions functions) {
    functions
        .does("type", of -> TypeName.of(of[0]), ANY)
        .does("dyn", of -> of[0], ANY)
        .does("size", of -> size(of[0]), ANY)
        .does("_[_]", of -> Access.index(of[0], of[1]), ANY, ANY)
        .does("_+_", of -> Values.joined((List<?>) of[0], (List<?>) of[1]), LIST, LIST)
        .does("_<_", of -> Values.order(of[0], of[1]) < 0, ANY, ANY)
        .does("_<=_", of -> Values.order(of[0], of[1]) <= 0, ANY, ANY)
        .does("_>_", of -> Values.order(of[0], of[1]) > 0, ANY, ANY)
        .does("_>=_", of -> Values.order(of[0], of[1]) >= 0, ANY, ANY)
        .does("string", of -> of[0], STRING);
    optionals(functions);
    functions
        .does("cel.@mapInsert", of -> insert(of[0], Map.of(of[1], of[2])), ANY, ANY, ANY)
        .does("cel.@mapInsert", of -> insert(of[0], of[1]), ANY, ANY);
  }

  private static Object size(Object value) {
    if (value instanceof Optional<?> || Values.size(value) == 1 && !hasSize(value)) {
      throw EvaluationException.noSuchOverload();
    }
    return Values.size(value);
  }

  private static boolean hasSize(Object value) {
    return value instanceof String
        || value instanceof List<?>
        || value instanceof CelByteString
        || Values.isMap(value);
  }

  private static void optionals(Functions functions) {
    Kind optional = Kind.optionalOf(ANY);
    functions
        .does("_?._", of -> Access.field(of[0], (String) of[1]), ANY, STRING)
        .does("_[?_]", of -> Access.item(of[0], of[1]), ANY, ANY)
        .does("optional.of", of -> Optional.of(of[0]), ANY)
        .does("optional.none", of -> Optional.empty())
        .does(
            "optional.ofNonZeroValue",
            of -> isZero(of[0]) ? Optional.empty() : Optional.of(of[0]),
            ANY)
        .does("hasValue", of -> Access.optional(of[0]).isPresent(), optional)
        .does("value", of -> value(Access.optional(of[0])), optional)
        .does("optional.unwrap", of -> unwrapped((List<?>) of[0]), LIST)
        .does("unwrapOpt", of -> unwrapped((List<?>) of[0]), LIST);
  }

  private static Object value(Optional<?> optional) {
    if (optional.isPresent()) {
      return optional.get();
    }
    throw new EvaluationException("optional.none() dereference");
  }

  private static List<Object> unwrapped(List<?> items) {
    List<Object> values = new Values.Growing();
    items.forEach(item -> Access.optional(Values.of(item)).ifPresent(values::add));
    return values;
  }

  private static boolean isZero(Object value) {
    return switch (value) {
      case Number number -> number.doubleValue() == 0;
      case Boolean truth -> !truth;
      case NullValue nothing -> true;
      default -> hasSize(value) && Values.size(value) == 0;
    };
  }

  /**
   * Adds entries to a macro's accumulator map in place, which is safe because nothing else
   * references it.
   */
  private static Object insert(Object made, Object more) {
    if (!(made instanceof Values.GrowingMap growing)) {
      throw EvaluationException.noSuchOverload();
    }
    for (Iterator<?> keys = Values.iterate(more); keys.hasNext(); ) {
      Object key = keys.next();
      growing.insert(key, Objects.requireNonNull(Values.find(more, key)));
    }
    return growing;
  }
}
