package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.ANY;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelTypeValue;
import kontiki.orchestrator.api.cel.internal.runtime.CelValueFormatter;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.cel.internal.runtime.FieldAccess;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;

/**
 * Implements the standard CEL functions that must work on JSON trees, because the cel-java
 * implementations do not accept a {@code JsonObject}, and those whose results differ from cel-go's.
 * The library already declares all of them.
 */
final class CoreFunctions {
  private static final CelValueType LIST = CelValueType.listOf(ANY);

  private CoreFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .implement("type", args -> CelTypeValue.of(args[0]), ANY)
        .implement("dyn", args -> args[0], ANY)
        .implement("size", args -> size(args[0]), ANY)
        .implement("_[_]", args -> FieldAccess.index(args[0], args[1]), ANY, ANY)
        .implement(
            "_+_", args -> CelValues.concat((List<?>) args[0], (List<?>) args[1]), LIST, LIST)
        .implement("_<_", args -> CelValues.order(args[0], args[1]) < 0, ANY, ANY)
        .implement("_<=_", args -> CelValues.order(args[0], args[1]) <= 0, ANY, ANY)
        .implement("_>_", args -> CelValues.order(args[0], args[1]) > 0, ANY, ANY)
        .implement("_>=_", args -> CelValues.order(args[0], args[1]) >= 0, ANY, ANY)
        .implement("string", args -> args[0], STRING)
        .implement(
            "getMilliseconds", args -> ((Duration) args[0]).toMillis(), CelValueType.DURATION);
    for (CelValueType type :
        List.of(CelValueType.DOUBLE, CelValueType.DURATION, CelValueType.TIMESTAMP)) {
      functions.implement("string", args -> CelValueFormatter.stringify(args[0]), type);
    }
    addOptionalFunctions(functions);
    functions
        .implement(
            "cel.@mapInsert", args -> insert(args[0], Map.of(args[1], args[2])), ANY, ANY, ANY)
        .implement("cel.@mapInsert", args -> insert(args[0], args[1]), ANY, ANY);
  }

  private static Object size(Object value) {
    if (value instanceof Optional<?> || CelValues.size(value) == 1 && !hasSize(value)) {
      throw CelValues.noSuchOverload();
    }
    return CelValues.size(value);
  }

  private static boolean hasSize(Object value) {
    return value instanceof String
        || value instanceof List<?>
        || value instanceof CelByteString
        || CelValues.isMap(value);
  }

  private static void addOptionalFunctions(CelFunctionRegistry functions) {
    CelValueType optional = CelValueType.optionalOf(ANY);
    functions
        .implement("_?._", args -> FieldAccess.field(args[0], (String) args[1]), ANY, STRING)
        .implement("_[?_]", args -> FieldAccess.item(args[0], args[1]), ANY, ANY)
        .implement("optional.of", args -> Optional.of(args[0]), ANY)
        .implement("optional.none", args -> Optional.empty())
        .implement(
            "optional.ofNonZeroValue",
            args -> isZero(args[0]) ? Optional.empty() : Optional.of(args[0]),
            ANY)
        .implement("hasValue", args -> FieldAccess.asOptional(args[0]).isPresent(), optional)
        .implement("value", args -> value(FieldAccess.asOptional(args[0])), optional)
        .implement("optional.unwrap", args -> unwrap((List<?>) args[0]), LIST)
        .implement("unwrapOpt", args -> unwrap((List<?>) args[0]), LIST);
  }

  private static Object value(Optional<?> optional) {
    if (optional.isPresent()) {
      return optional.get();
    }
    throw new EvaluationException("optional.none() dereference");
  }

  private static List<Object> unwrap(List<?> items) {
    List<Object> values = new CelValues.MutableList();
    items.forEach(item -> FieldAccess.asOptional(CelValues.of(item)).ifPresent(values::add));
    return values;
  }

  private static boolean isZero(Object value) {
    return switch (value) {
      case Number number -> number.doubleValue() == 0;
      case Boolean bool -> !bool;
      case NullValue nullValue -> true;
      default -> hasSize(value) && CelValues.size(value) == 0;
    };
  }

  /** Adds entries in place to a macro's accumulator map, which nothing else references. */
  private static Object insert(Object accumulator, Object entries) {
    if (!(accumulator instanceof CelValues.MutableMap map)) {
      throw CelValues.noSuchOverload();
    }
    for (Iterator<?> keys = CelValues.iterate(entries); keys.hasNext(); ) {
      Object key = keys.next();
      map.insert(key, Objects.requireNonNull(CelValues.find(entries, key)));
    }
    return map;
  }
}
