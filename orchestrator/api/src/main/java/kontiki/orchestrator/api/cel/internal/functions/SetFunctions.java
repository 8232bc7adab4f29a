package kontiki.orchestrator.api.cel.internal.functions;

import java.util.List;
import kontiki.orchestrator.api.cel.internal.runtime.CelCostTracker;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;

/**
 * The CEL functions {@code sets.contains}, {@code sets.equivalent} and {@code sets.intersects}
 * (cel-go, ext/sets.go).
 */
final class SetFunctions {
  private static final CelValueType LIST = CelValueType.listOf(CelValueType.ANY);

  private SetFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .implement("sets.contains", args -> hasAll(args[0], args[1]), LIST, LIST)
        .implement(
            "sets.equivalent",
            args -> hasAll(args[0], args[1]) && hasAll(args[1], args[0]),
            LIST,
            LIST)
        .implement("sets.intersects", args -> hasAny(args[0], args[1]), LIST, LIST);
  }

  private static boolean has(Object list, Object target, CelCostTracker meter) {
    for (Object item : (List<?>) list) {
      if (CelValues.equal(CelValues.of(item), CelValues.of(target), meter)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasAll(Object list, Object target) {
    CelCostTracker meter = new CelCostTracker();
    for (Object item : (List<?>) target) {
      if (!has(list, item, meter)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasAny(Object list, Object target) {
    CelCostTracker meter = new CelCostTracker();
    for (Object item : (List<?>) target) {
      if (has(list, item, meter)) {
        return true;
      }
    }
    return false;
  }
}
