package kontiki.orchestrator.compose.load;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.GoDuration;

/** Checks scalar values and converts them to their canonical form. */
public final class ScalarTypes {
  private static final Pattern BYTES =
      Pattern.compile("(?i)([0-9]{1,18}(?:\\.[0-9]{1,9})?) ?(?:([kmgtp])i?)?b?");

  private static final Pattern DAYS_OR_WEEKS =
      Pattern.compile("(?<![0-9.])([0-9]{1,9}(?:\\.[0-9]{1,9})?)([dw])");

  private ScalarTypes() {}

  static boolean bool(ComposeNode node) {
    return switch (node.text().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "y", "on" -> true;
      case "false", "no", "n", "off" -> false;
      default -> throw node.error("expected true or false");
    };
  }

  static long integer(ComposeNode node) {
    if (!node.text().matches("-1|[0-9]{1,9}")) {
      throw node.error("expected a whole number");
    }
    return Long.parseLong(node.text());
  }

  static Number number(ComposeNode node) {
    if (ComposeYamlParser.resolve(node.text()) instanceof Number number
        && number.doubleValue() >= 0) {
      return number;
    }
    throw node.error("expected a number such as 0.5");
  }

  /** Returns a number of bytes. As in Docker, all units are powers of 1024. */
  public static String bytes(String text, SourceLocation location) {
    Matcher size = BYTES.matcher(text);
    if (!size.matches()) {
      throw location.error("expected a size such as 512m or 1.5g");
    }
    int power =
        size.group(2) == null ? 0 : 1 + "kmgtp".indexOf(size.group(2).toLowerCase(Locale.ROOT));
    return new BigDecimal(size.group(1))
        .multiply(BigDecimal.valueOf(1024).pow(power))
        .toBigInteger()
        .toString();
  }

  static String duration(ComposeNode node) {
    String inHours =
        DAYS_OR_WEEKS
            .matcher(node.text())
            .replaceAll(part ->
                new BigDecimal(part.group(1))
                        .multiply(BigDecimal.valueOf(part.group(2).equals("d") ? 24 : 7 * 24))
                        .toPlainString()
                    + "h");
    Long nanos = GoDuration.parse(inHours);
    if (nanos == null || nanos < 0) {
      throw node.error("expected a duration such as 30s or 1m30s");
    }
    return GoDuration.format(nanos);
  }

  static String fileMode(ComposeNode node) {
    String octal = node.value() instanceof Long number ? Long.toOctalString(number) : node.text();
    if (!octal.matches("0?[0-7]{1,3}")) {
      throw node.error("expected an octal file mode such as 0440");
    }
    return "0" + Integer.toOctalString(Integer.parseInt(octal, 8));
  }

  static ComposeNode oneOf(ComposeNode node, List<String> allowed) {
    if (!allowed.contains(node.text())) {
      throw node.error("expected one of " + String.join(", ", allowed));
    }
    return node;
  }
}
