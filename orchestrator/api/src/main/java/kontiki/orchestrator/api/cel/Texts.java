package kontiki.orchestrator.api.cel;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import org.jspecify.annotations.Nullable;

/** Converts CEL values to strings and implements {@code format()} (cel-go, ext/formatting.go). */
final class Texts {
  private static final int LONGEST_PRECISION = 100;

  private Texts() {}

  /** Formats a value as {@code %s} does. */
  static String of(Object value) {
    return switch (value) {
      case String text -> text;
      case NullValue nothing -> "null";
      case Double number -> number(number);
      case Instant time -> time.toString();
      case Duration time ->
          new BigDecimal(time.getSeconds())
                  .add(BigDecimal.valueOf(time.getNano(), 9))
                  .stripTrailingZeros()
                  .toPlainString()
              + "s";
      case CelByteString bytes -> bytes.toStringUtf8();
      case TypeName type -> type.name();
      case List<?> items -> joined(items.iterator(), "[", "]", null);
      case Optional<?> optional ->
          optional.isPresent() ? "optional(" + of(optional.get()) + ")" : "optional.none()";
      default ->
          Values.isMap(value)
              ? joined(Values.iterate(value), "{", "}", value)
              : String.valueOf(value);
    };
  }

  private static String number(double number) {
    return Double.isNaN(number) || Double.isInfinite(number)
        ? String.valueOf(number).replace("Infinity", "Inf")
        : Json.writeText(number);
  }

  private static String joined(Iterator<?> parts, String open, String close, @Nullable Object map) {
    StringBuilder text = new StringBuilder(open);
    while (parts.hasNext()) {
      Object part = Values.of(parts.next());
      text.append(text.length() > 1 ? ", " : "").append(of(part));
      if (map != null) {
        text.append(": ").append(of(Objects.requireNonNull(Values.find(map, part))));
      }
    }
    return text.append(close).toString();
  }

  /** Expands the clauses of a format string: {@code %s %d %f %e %b %o %x %X %%}. */
  static String format(String form, List<?> arguments) {
    StringBuilder text = new StringBuilder();
    Iterator<?> next = arguments.iterator();
    int at = 0;
    while (at < form.length()) {
      char c = form.charAt(at++);
      if (c != '%') {
        text.append(c);
        continue;
      }
      int end = at;
      while (end < form.length() && (form.charAt(end) == '.' || isDigit(form.charAt(end)))) {
        end++;
      }
      if (end == form.length()) {
        throw new EvaluationException("unexpected end of string");
      }
      char clause = form.charAt(end);
      if (clause == '%') {
        text.append('%');
      } else if (next.hasNext()) {
        text.append(clause(clause, precision(form.substring(at, end)), Values.of(next.next())));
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

  private static int precision(String written) {
    if (written.isEmpty()) {
      return 6;
    }
    if (!written.matches("\\.[0-9]{1,3}")
        || Integer.parseInt(written, 1, written.length(), 10) > LONGEST_PRECISION) {
      throw new EvaluationException("invalid precision: " + written);
    }
    return Integer.parseInt(written, 1, written.length(), 10);
  }

  private static String clause(char clause, int precision, Object value) {
    return switch (clause) {
      case 's' -> of(value);
      case 'd' -> value instanceof Double ? wrong(clause, value) : integer(clause, value, 10);
      case 'f' ->
          new BigDecimal(real(clause, value))
              .setScale(precision, RoundingMode.HALF_EVEN)
              .toPlainString();
      case 'e' -> String.format(Locale.ROOT, "%." + precision + "e", real(clause, value));
      case 'b' -> value instanceof Boolean truth ? (truth ? "1" : "0") : integer(clause, value, 2);
      case 'o' -> integer(clause, value, 8);
      case 'x' -> hexadecimal(value);
      case 'X' -> hexadecimal(value).toUpperCase(Locale.ROOT);
      default -> throw new EvaluationException("unrecognized formatting clause \"" + clause + "\"");
    };
  }

  private static String wrong(char clause, Object value) {
    throw new EvaluationException(
        "error during formatting: clause %"
            + clause
            + " does not take "
            + TypeName.of(value).name());
  }

  private static double real(char clause, Object value) {
    return value instanceof Number number
        ? number.doubleValue()
        : Double.parseDouble(wrong(clause, value));
  }

  private static String integer(char clause, Object value, int base) {
    return value instanceof Number number && !(value instanceof Double)
        ? Long.toString(number.longValue(), base)
        : wrong(clause, value);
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
