package kontiki.orchestrator.api.value;

import com.google.re2j.Pattern;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.orchestrator.api.internal.GoUrl;
import kontiki.orchestrator.api.internal.SchemaDuration;

/**
 * Validates OpenAPI string formats as Kubernetes does (kube-openapi, pkg/validation/strfmt). Dashes
 * in the name of a format are ignored. Unknown formats are not checked.
 */
public final class Formats {
  private static final String HEX = "[0-9a-fA-F]";
  private static final String OCTET = "\\s*(0|[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5])\\s*";
  private static final String HOST_CHAR = "[a-zA-Z0-9\\p{S}\\p{L}]";
  private static final String MAIL_ATOM = "[^\\s\"(),.:;<>@\\[\\\\\\]]+";
  private static final String MAIL_WORDS = MAIL_ATOM + "(\\." + MAIL_ATOM + ")*";
  private static final String MAILBOX =
      "(" + MAIL_WORDS + "|\"[^\"]+\")@(" + MAIL_WORDS + "|\\[[0-9a-fA-F.:]+\\])";

  private static final Predicate<String> TIME_OF_DAY =
      matching("([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(.\\d+)?([zZ]|[+-]\\d\\d:\\d\\d)");
  private static final Predicate<String> HOSTNAME =
      matching("%1$s-?%1$s*|(%1$s((%1$s|-)*%1$s)?\\.)+\\p{L}{2,}".formatted(HOST_CHAR));
  private static final Predicate<String> CARD_NUMBER =
      matching(
          "4\\d{12}(\\d{3})?|5[1-5]\\d{14}|6(011|5\\d\\d)\\d{12}|3[47]\\d{13}"
              + "|3(0[0-5]|[68]\\d)\\d{11}|(2131|1800|35\\d{3})\\d{11}");

  private static final Map<String, Predicate<String>> VALIDATORS =
      Map.ofEntries(
          Map.entry("date", Formats::isDate),
          Map.entry("datetime", Formats::isDateTime),
          Map.entry("duration", text -> SchemaDuration.parse(text) != null),
          Map.entry(
              "ipv4",
              text -> text.contains(".") && IpAddresses.isAddress(withoutLeadingZeros(text))),
          Map.entry("ipv6", IpAddresses::isV6),
          Map.entry("cidr", text -> IpAddresses.isCidr(withoutLeadingZeros(text))),
          Map.entry(
              "byte",
              matching("([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}(==|[A-Za-z0-9+/][A-Za-z0-9+/=])")),
          Map.entry("uuid", uuid(HEX, HEX)),
          Map.entry("uuid3", uuid("3", HEX)),
          Map.entry("uuid4", uuid("4", "[89abAB]")),
          Map.entry("uuid5", uuid("5", "[89abAB]")),
          Map.entry("uri", GoUrl::isValid),
          Map.entry(
              "email",
              matching("[ \\t]*(" + MAILBOX + "|[^<>]*<" + MAILBOX + ">)[ \\t]*(\\(.*\\))?")),
          Map.entry("hostname", Formats::isHostname),
          Map.entry("mac", matching(mac(":", 2) + "|" + mac("-", 2) + "|" + mac("\\.", 4))),
          Map.entry("bsonobjectid", matching(HEX + "{24}")),
          Map.entry("isbn", text -> isIsbn10(text) || isIsbn13(text)),
          Map.entry("isbn10", Formats::isIsbn10),
          Map.entry("isbn13", Formats::isIsbn13),
          Map.entry("creditcard", Formats::isCreditCard),
          Map.entry("ssn", matching("\\d{3}[- ]\\d{2}[- ]\\d{4}")),
          Map.entry("hexcolor", matching("#?(" + HEX + "{3}){1,2}")),
          Map.entry("rgbcolor", matching("rgb\\(" + String.join(",", OCTET, OCTET, OCTET) + "\\)")),
          Map.entry("password", text -> true),
          Map.entry("k8sshortname", text -> Names.dnsLabel(text).isEmpty()),
          Map.entry("k8slongname", text -> Names.dnsSubdomain(text).isEmpty()));

  private Formats() {}

  public static boolean matches(String format, String text) {
    Predicate<String> validator = VALIDATORS.get(format.replace("-", ""));
    return validator == null || validator.test(text);
  }

  /** Returns whether a format is validated in a schema of the given type, which may be empty. */
  public static boolean isKnown(String type, String format) {
    return switch (type) {
      case "", "string" -> VALIDATORS.containsKey(format.replace("-", ""));
      case "integer" -> format.equals("int32") || format.equals("int64");
      case "number" -> format.equals("float") || format.equals("double");
      default -> false;
    };
  }

  private static Predicate<String> matching(String expression) {
    Pattern pattern = RegularExpressions.compile(expression);
    return text -> pattern.matcher(text).matches();
  }

  private static Predicate<String> uuid(String version, String variant) {
    return matching(
        "%1$s{8}-?%1$s{4}-?%2$s%1$s{3}-?%3$s%1$s{3}-?%1$s{12}".formatted(HEX, version, variant));
  }

  /** Returns the pattern of a 6, 8 or 20 byte hardware address in groups of some digits. */
  private static String mac(String separator, int digits) {
    String group = HEX + "{" + digits + "}";
    String next = "(" + separator + group + ")";
    return "%s(%2$s{%3$d}|%2$s{%4$d}|%2$s{%5$d})"
        .formatted(group, next, 12 / digits - 1, 16 / digits - 1, 40 / digits - 1);
  }

  private static String withoutLeadingZeros(String address) {
    return address.replaceAll("(^|[./])0+(?=\\d)", "$1");
  }

  private static boolean isDate(String text) {
    try {
      LocalDate.parse(text);
      return text.length() == 10;
    } catch (DateTimeParseException malformed) {
      return false;
    }
  }

  private static boolean isDateTime(String text) {
    String[] parts = text.split("[tT]", 3);
    return parts.length > 1 && isDate(parts[0]) && TIME_OF_DAY.test(parts[1]);
  }

  private static boolean isHostname(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length <= 255
        && HOSTNAME.test(text)
        && Arrays.stream(text.split("\\."))
            .allMatch(label -> label.getBytes(StandardCharsets.UTF_8).length <= 63);
  }

  private static boolean isIsbn10(String text) {
    String digits = text.replaceAll("[\\s-]", "");
    if (!digits.matches("\\d{9}[\\dX]")) {
      return false;
    }
    int sum = 0;
    for (int i = 0; i < 10; i++) {
      sum += (i + 1) * (digits.charAt(i) == 'X' ? 10 : digits.charAt(i) - '0');
    }
    return sum % 11 == 0;
  }

  private static boolean isIsbn13(String text) {
    String digits = text.replaceAll("[\\s-]", "");
    if (!digits.matches("\\d{13}")) {
      return false;
    }
    int sum = 0;
    for (int i = 0; i < 13; i++) {
      sum += (i % 2 == 0 ? 1 : 3) * (digits.charAt(i) - '0');
    }
    return sum % 10 == 0;
  }

  /** Checks the issuer, the length and the Luhn checksum. */
  private static boolean isCreditCard(String text) {
    String digits = text.replaceAll("\\D", "");
    int sum = 0;
    for (int i = 0; i < digits.length(); i++) {
      int weighted = (digits.charAt(digits.length() - 1 - i) - '0') * (i % 2 + 1);
      sum += weighted / 10 + weighted % 10;
    }
    return sum % 10 == 0 && CARD_NUMBER.test(digits);
  }
}
