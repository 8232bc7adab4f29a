package kontiki.orchestrator.api.cel.internal.runtime;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.tree.Json;

/** Converts CEL values to strings and implements {@code format()} (cel-go, ext/formatting.go). */
public final class CelValueFormatter {
  private static final int DEFAULT_PRECISION = 6;
  private static final int MAX_PRECISION = 100;

  private CelValueFormatter() {}

  /** Formats a value as {@code string()} and {@code %s} do. */
  public static String stringify(Object value) {
    return switch (value) {
      case String text -> text;
      case NullValue nullValue -> "null";
      case Double number -> number(number);
      case Instant time ->
          DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
      case Duration time ->
          new BigDecimal(time.getSeconds())
                  .add(BigDecimal.valueOf(time.getNano(), 9))
                  .stripTrailingZeros()
                  .toPlainString()
              + "s";
      case CelByteString bytes -> bytes.toStringUtf8();
      case CelTypeValue type -> type.name();
      case List<?> items ->
          items.stream()
              .map(item -> literal(CelValues.of(item)))
              .collect(Collectors.joining(", ", "[", "]"));
      case Optional<?> optional ->
          optional.isPresent() ? "optional(" + stringify(optional.get()) + ")" : "optional.none()";
      default -> CelValues.isMap(value) ? mapLiteral(value) : String.valueOf(value);
    };
  }

  /** Formats a number as Go's {@code %g} does. */
  private static String number(double number) {
    if (Double.isNaN(number) || Double.isInfinite(number)) {
      return Double.isNaN(number) ? "NaN" : number > 0 ? "+Inf" : "-Inf";
    }
    BigDecimal digits = BigDecimal.valueOf(number).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    return exponent >= -4 && exponent < 6
        ? Json.writeText(number)
        : String.format(
            Locale.ROOT,
            "%se%+03d",
            digits.movePointLeft(exponent).stripTrailingZeros().toPlainString(),
            exponent);
  }

  /** Formats a value inside a list or map, where it looks like a CEL literal. */
  private static String literal(Object value) {
    return switch (value) {
      case String text -> quote(text);
      case CelByteString bytes -> "b" + quote(bytes.toStringUtf8());
      case Double number ->
          Double.isFinite(number) ? fixed(number, DEFAULT_PRECISION, "") : quote(number(number));
      case Instant time -> "timestamp(" + quote(stringify(time)) + ")";
      case Duration time -> "duration(" + quote(stringify(time)) + ")";
      default -> stringify(value);
    };
  }

  private static String quote(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\t", "\\t")
        + '"';
  }

  private static String mapLiteral(Object map) {
    Map<String, String> entries = new TreeMap<>();
    for (Iterator<?> keys = CelValues.iterate(map); keys.hasNext(); ) {
      Object key = CelValues.of(keys.next());
      entries.put(literal(key), literal(Objects.requireNonNull(CelValues.find(map, key))));
    }
    return entries.entrySet().stream()
        .map(entry -> entry.getKey() + ":" + entry.getValue())
        .collect(Collectors.joining(", ", "{", "}"));
  }

  /**
   * @param flags a comma to separate thousands, or empty
   */
  private static String fixed(double number, int precision, String flags) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "NaN" : number > 0 ? "∞" : "-∞";
    }
    BigDecimal rounded = new BigDecimal(number).setScale(precision, RoundingMode.HALF_EVEN);
    return String.format(Locale.US, "%" + flags + "." + precision + "f", rounded);
  }

  /** Expands the clauses of a format string: {@code %s %d %f %e %b %o %x %X %%}. */
  public static String format(String template, List<?> arguments) {
    StringBuilder text = new StringBuilder();
    Iterator<?> next = arguments.iterator();
    int at = 0;
    while (at < template.length()) {
      char c = template.charAt(at++);
      if (c != '%') {
        text.append(c);
        continue;
      }
      int end = at;
      while (end < template.length()
          && (template.charAt(end) == '.' || isDigit(template.charAt(end)))) {
        end++;
      }
      if (end == template.length()) {
        throw new EvaluationException("unexpected end of string");
      }
      char clause = template.charAt(end);
      if (clause == '%') {
        text.append('%');
      } else if (next.hasNext()) {
        text.append(
            formatClause(
                clause, precision(template.substring(at, end)), CelValues.of(next.next())));
      } else {
        throw new EvaluationException("index " + arguments.size() + " out of range");
      }
      at = end + 1;
    }
    return text.toString();
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static int precision(String spec) {
    if (spec.isEmpty()) {
      return DEFAULT_PRECISION;
    }
    if (!spec.matches("\\.[0-9]{1,3}")
        || Integer.parseInt(spec, 1, spec.length(), 10) > MAX_PRECISION) {
      throw new EvaluationException("invalid precision: " + spec);
    }
    return Integer.parseInt(spec, 1, spec.length(), 10);
  }

  private static String formatClause(char clause, int precision, Object value) {
    return switch (clause) {
      case 's' -> stringify(value);
      case 'd' ->
          value instanceof Double ? throwTypeError(clause, value) : integer(clause, value, 10);
      case 'f' -> fixed(asDouble(clause, value), precision, ",");
      case 'e' -> String.format(Locale.ROOT, "%." + precision + "e", asDouble(clause, value));
      case 'b' -> value instanceof Boolean bool ? (bool ? "1" : "0") : integer(clause, value, 2);
      case 'o' -> integer(clause, value, 8);
      case 'x' -> hexadecimal(value);
      case 'X' -> hexadecimal(value).toUpperCase(Locale.ROOT);
      default -> throw new EvaluationException("unrecognized formatting clause \"" + clause + "\"");
    };
  }

  private static String throwTypeError(char clause, Object value) {
    throw new EvaluationException(
        "error during formatting: clause %"
            + clause
            + " does not take "
            + CelTypeValue.of(value).name());
  }

  private static double asDouble(char clause, Object value) {
    return value instanceof Number number
        ? number.doubleValue()
        : Double.parseDouble(throwTypeError(clause, value));
  }

  private static String integer(char clause, Object value, int base) {
    return value instanceof Number number && !(value instanceof Double)
        ? Long.toString(number.longValue(), base)
        : throwTypeError(clause, value);
  }

  private static String hexadecimal(Object value) {
    if (value instanceof String text) {
      return hexadecimal(CelByteString.copyFromUtf8(text));
    }
    if (value instanceof CelByteString bytes) {
      return HexFormat.of().formatHex(bytes.toByteArray());
    }
    return integer('x', value, 16);
  }
}
