package kontiki.orchestrator.api.yaml;

import com.google.re2j.Pattern;
import java.math.BigInteger;
import java.util.Set;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Resolves plain scalars under YAML 1.1 like go-yaml v2, which kubectl and kube-apiserver use:
 * timestamps remain strings, and a leading zero means octal.
 */
final class YamlScalarResolver {
  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
  private static final Set<String> TRUES =
      Set.of("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON");
  private static final Set<String> FALSES =
      Set.of("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF");
  private static final Pattern FLOAT =
      RegularExpressions.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");
  private static final Pattern INTEGER =
      RegularExpressions.compile("[-+]?(0b[01_]+|0|0o?[0-7_]+|0x[0-9a-fA-F_]+|[1-9][0-9_]*)");

  /** The maximum length of a number, as in JSON. Longer ones are slow to parse and stay strings. */
  private static final int MAX_NUMBER_LENGTH = 1000;

  private YamlScalarResolver() {}

  /** Returns the value of a plain scalar: null, Boolean, Long, BigInteger, Double or String. */
  static @Nullable Object resolve(String text) {
    if (NULLS.contains(text)) {
      return null;
    }
    if (TRUES.contains(text)) {
      return true;
    }
    if (FALSES.contains(text)) {
      return false;
    }
    char first = text.charAt(0);
    if (first == '.' || first == '-' || first == '+' || (first >= '0' && first <= '9')) {
      return number(text);
    }
    return text;
  }

  /** Returns whether a string needs quotes because it would parse differently without them. */
  static boolean isAmbiguous(String text) {
    return !(resolve(text) instanceof String)
        || text.equals("<<")
        || isTimestamp(text)
        || text.chars().anyMatch(YamlScalarResolver::isInvisible);
  }

  /** Matches Unicode line breaks and the byte order mark, which parsers drop from plain scalars. */
  private static boolean isInvisible(int c) {
    return c == 0x85 || c == 0x2028 || c == 0x2029 || c == 0xfeff;
  }

  private static boolean isTimestamp(String text) {
    return text.length() >= 8 && Character.isDigit(text.charAt(0)) && TIMESTAMP.matches(text);
  }

  private static final Pattern TIMESTAMP =
      RegularExpressions.compile(
          "[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}(([Tt]|["
              + " \\t]+)[0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}(\\.[0-9]*)?["
              + " \\t]*(Z|[-+][0-9]{1,2}(:?[0-9]{2})?)?)?");

  private static Object number(String text) {
    if (text.length() > MAX_NUMBER_LENGTH) {
      return text;
    }
    if (INTEGER.matches(text)) {
      return integer(text);
    }
    if (FLOAT.matches(text)) {
      double number = Double.parseDouble(text);
      return Double.isInfinite(number) ? text : (Object) number;
    }
    return switch (text) {
      case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" -> Double.POSITIVE_INFINITY;
      case "-.inf", "-.Inf", "-.INF" -> Double.NEGATIVE_INFINITY;
      case ".nan", ".NaN", ".NAN" -> Double.NaN;
      default -> text;
    };
  }

  private static Object integer(String text) {
    String digits = text.replace("_", "");
    boolean negative = digits.startsWith("-");
    if (negative || digits.startsWith("+")) {
      digits = digits.substring(1);
    }
    int radix = 10;
    if (digits.length() > 1 && digits.charAt(0) == '0') {
      radix =
          switch (digits.charAt(1)) {
            case 'x' -> 16;
            case 'b' -> 2;
            default -> 8;
          };
      digits = digits.substring(radix != 8 || digits.charAt(1) == 'o' ? 2 : 1);
    }
    if (digits.isEmpty()) {
      return text;
    }
    BigInteger value = new BigInteger(digits, radix);
    if (negative) {
      value = value.negate();
    }
    return value.bitLength() < Long.SIZE ? (Object) value.longValue() : value;
  }
}
