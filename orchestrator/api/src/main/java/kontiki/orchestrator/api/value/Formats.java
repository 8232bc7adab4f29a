package kontiki.orchestrator.api.value;

import com.google.re2j.Pattern;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.function.Predicate;

/** Validates OpenAPI string formats. Unknown formats are not checked. */
public final class Formats {
  private static final Map<String, Predicate<String>> VALIDATORS =
      Map.ofEntries(
          Map.entry("date", Formats::isDate),
          Map.entry("date-time", text -> Timestamps.canonical(text, false) != null),
          Map.entry("datetime", text -> Timestamps.canonical(text, false) != null),
          Map.entry("duration", text -> GoDuration.parse(text) != null),
          Map.entry("ipv4", IpAddresses::isV4),
          Map.entry("ipv6", IpAddresses::isV6),
          Map.entry("cidr", IpAddresses::isCidr),
          Map.entry(
              "byte", matching("^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$")),
          Map.entry(
              "uuid",
              matching("(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$")),
          Map.entry("email", matching("^[^@\\s]+@[^@\\s]+$")),
          Map.entry("hostname", matching("^[A-Za-z0-9]([-A-Za-z0-9.]{0,253}[A-Za-z0-9])?$")));

  private Formats() {}

  private static Predicate<String> matching(String expression) {
    Pattern pattern = RegularExpressions.compile(expression);
    return text -> pattern.matcher(text).matches();
  }

  private static boolean isDate(String text) {
    try {
      LocalDate.parse(text);
      return true;
    } catch (DateTimeParseException malformed) {
      return false;
    }
  }

  public static boolean matches(String format, String text) {
    Predicate<String> validator = VALIDATORS.get(format);
    return validator == null || validator.test(text);
  }
}
