package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.BOOL;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.DOUBLE;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.INT;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import java.math.BigDecimal;
import java.math.BigInteger;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;
import kontiki.orchestrator.api.cel.internal.types.Semver;
import kontiki.orchestrator.api.value.Quantity;

/** The CEL functions for quantities and semantic versions (apiserver, pkg/cel/library). */
final class QuantityAndSemverFunctions {
  private static final CelValueType QUANTITY =
      CelValueType.opaque("kubernetes.Quantity", Quantity.class);
  private static final CelValueType SEMVER = CelValueType.opaque("kubernetes.Semver", Semver.class);
  private static final BigInteger MAX_LONG = BigInteger.valueOf(Long.MAX_VALUE);

  private QuantityAndSemverFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .global("quantity", QUANTITY, args -> quantity((String) args[0]), STRING)
        .global("isQuantity", BOOL, args -> isValid(() -> quantity((String) args[0])), STRING)
        .global("semver", SEMVER, args -> Semver.parse((String) args[0], false), STRING)
        .global("semver", SEMVER, args -> parseSemver(args), STRING, BOOL)
        .global(
            "isSemver", BOOL, args -> isValid(() -> Semver.parse((String) args[0], false)), STRING)
        .global("isSemver", BOOL, args -> isValid(() -> parseSemver(args)), STRING, BOOL)
        .member("major", INT, args -> ((Semver) args[0]).major(), SEMVER)
        .member("minor", INT, args -> ((Semver) args[0]).minor(), SEMVER)
        .member("patch", INT, args -> ((Semver) args[0]).patch(), SEMVER);
    for (CelValueType kind : new CelValueType[] {QUANTITY, SEMVER}) {
      functions
          .member("isGreaterThan", BOOL, args -> compare(args) > 0, kind, kind)
          .member("isLessThan", BOOL, args -> compare(args) < 0, kind, kind)
          .member("compareTo", INT, args -> (long) compare(args), kind, kind);
    }
    addQuantityArithmetic(functions);
  }

  private static void addQuantityArithmetic(CelFunctionRegistry functions) {
    functions
        .global("sign", INT, args -> (long) ((Quantity) args[0]).signum(), QUANTITY)
        .member("sign", INT, args -> (long) ((Quantity) args[0]).signum(), QUANTITY)
        .member("isInteger", BOOL, args -> isInteger((Quantity) args[0]), QUANTITY)
        .member("asInteger", INT, args -> integer((Quantity) args[0]), QUANTITY)
        .member(
            "asApproximateFloat",
            DOUBLE,
            args -> ((Quantity) args[0]).value().doubleValue(),
            QUANTITY)
        .member(
            "add",
            QUANTITY,
            args -> ((Quantity) args[0]).plus((Quantity) args[1]),
            QUANTITY,
            QUANTITY)
        .member(
            "add",
            QUANTITY,
            args -> ((Quantity) args[0]).plus(Quantity.of((Long) args[1])),
            QUANTITY,
            INT)
        .member(
            "sub",
            QUANTITY,
            args -> ((Quantity) args[0]).minus((Quantity) args[1]),
            QUANTITY,
            QUANTITY)
        .member(
            "sub",
            QUANTITY,
            args -> ((Quantity) args[0]).minus(Quantity.of((Long) args[1])),
            QUANTITY,
            INT);
  }

  private static Quantity quantity(String text) {
    try {
      return Quantity.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new EvaluationException(String.valueOf(malformed.getMessage()));
    }
  }

  private static Semver parseSemver(Object[] args) {
    return Semver.parse((String) args[0], (Boolean) args[1]);
  }

  static boolean isValid(Runnable parsing) {
    try {
      parsing.run();
      return true;
    } catch (EvaluationException malformed) {
      return false;
    }
  }

  private static int compare(Object[] args) {
    if (args[0] instanceof Quantity one && args[1] instanceof Quantity other) {
      return one.compareTo(other);
    }
    return ((Semver) args[0]).compareTo((Semver) args[1]);
  }

  /** As in Kubernetes, a quantity with fractional digits, such as {@code 1000m}, is no integer. */
  private static boolean isInteger(Quantity quantity) {
    BigDecimal value = quantity.value();
    return value.scale() <= 0 && value.toBigInteger().abs().compareTo(MAX_LONG) <= 0;
  }

  private static long integer(Quantity quantity) {
    if (!isInteger(quantity)) {
      throw new EvaluationException("cannot convert value to integer");
    }
    return quantity.value().longValue();
  }
}
