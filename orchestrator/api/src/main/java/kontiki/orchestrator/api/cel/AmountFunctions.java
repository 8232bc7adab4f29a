package kontiki.orchestrator.api.cel;

import static kontiki.orchestrator.api.cel.Kind.BOOL;
import static kontiki.orchestrator.api.cel.Kind.DOUBLE;
import static kontiki.orchestrator.api.cel.Kind.INT;
import static kontiki.orchestrator.api.cel.Kind.STRING;

import java.math.BigDecimal;
import java.math.BigInteger;
import kontiki.orchestrator.api.value.Quantity;

/** The CEL functions for quantities and semantic versions (apiserver, pkg/cel/library). */
final class AmountFunctions {
  private static final Kind QUANTITY = Kind.own("kubernetes.Quantity", Quantity.class);
  private static final Kind SEMVER = Kind.own("kubernetes.Semver", Semver.class);
  private static final BigInteger LONGEST = BigInteger.valueOf(Long.MAX_VALUE);

  private AmountFunctions() {}

  static void addTo(Functions functions) {
    functions
        .global("quantity", QUANTITY, of -> quantity((String) of[0]), STRING)
        .global("isQuantity", BOOL, of -> isValid(() -> quantity((String) of[0])), STRING)
        .global("semver", SEMVER, of -> Semver.parse((String) of[0], false), STRING)
        .global("semver", SEMVER, of -> version(of), STRING, BOOL)
        .global("isSemver", BOOL, of -> isValid(() -> Semver.parse((String) of[0], false)), STRING)
        .global("isSemver", BOOL, of -> isValid(() -> version(of)), STRING, BOOL)
        .member("major", INT, of -> ((Semver) of[0]).major(), SEMVER)
        .member("minor", INT, of -> ((Semver) of[0]).minor(), SEMVER)
        .member("patch", INT, of -> ((Semver) of[0]).patch(), SEMVER);
    for (Kind kind : new Kind[] {QUANTITY, SEMVER}) {
      functions
          .member("isGreaterThan", BOOL, of -> compare(of) > 0, kind, kind)
          .member("isLessThan", BOOL, of -> compare(of) < 0, kind, kind)
          .member("compareTo", INT, of -> (long) compare(of), kind, kind);
    }
    numbers(functions);
  }

  private static void numbers(Functions functions) {
    functions
        .global("sign", INT, of -> (long) ((Quantity) of[0]).signum(), QUANTITY)
        .member("sign", INT, of -> (long) ((Quantity) of[0]).signum(), QUANTITY)
        .member("isInteger", BOOL, of -> isInteger((Quantity) of[0]), QUANTITY)
        .member("asInteger", INT, of -> integer((Quantity) of[0]), QUANTITY)
        .member(
            "asApproximateFloat", DOUBLE, of -> ((Quantity) of[0]).value().doubleValue(), QUANTITY)
        .member(
            "add", QUANTITY, of -> ((Quantity) of[0]).plus((Quantity) of[1]), QUANTITY, QUANTITY)
        .member(
            "add",
            QUANTITY,
            of -> ((Quantity) of[0]).plus(Quantity.of((Long) of[1])),
            QUANTITY,
            INT)
        .member(
            "sub", QUANTITY, of -> ((Quantity) of[0]).minus((Quantity) of[1]), QUANTITY, QUANTITY)
        .member(
            "sub",
            QUANTITY,
            of -> ((Quantity) of[0]).minus(Quantity.of((Long) of[1])),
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

  private static Semver version(Object[] of) {
    return Semver.parse((String) of[0], (Boolean) of[1]);
  }

  static boolean isValid(Runnable parsing) {
    try {
      parsing.run();
      return true;
    } catch (EvaluationException malformed) {
      return false;
    }
  }

  private static int compare(Object[] of) {
    if (of[0] instanceof Quantity one && of[1] instanceof Quantity other) {
      return one.compareTo(other);
    }
    return ((Semver) of[0]).compareTo((Semver) of[1]);
  }

  private static boolean isInteger(Quantity quantity) {
    BigDecimal value = quantity.value().stripTrailingZeros();
    return value.scale() <= 0 && value.toBigInteger().abs().compareTo(LONGEST) <= 0;
  }

  private static long integer(Quantity quantity) {
    if (!isInteger(quantity)) {
      throw new EvaluationException("cannot convert value to integer");
    }
    return quantity.value().longValue();
  }
}
