package kontiki.pki.ca;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Argument converters and time formatting for the PKI commands. Stateless. */
final class Options {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MMM dd, yyyy HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Options() {}

  /** Formats a time for display, to the minute. */
  static String time(Instant time) {
    return TIME.format(time);
  }

  /** Parses the name of a certificate set. */
  static final class SetName implements ITypeConverter<CertificateSet> {
    @Override
    public CertificateSet convert(String text) {
      return CertificateSet.named(text)
          .orElseThrow(() ->
              new TypeConversionException(
                  "'"
                      + text
                      + "' is not one of "
                      + Arrays.stream(CertificateSet.values())
                          .map(CertificateSet::directory)
                          .collect(Collectors.joining(", "))));
    }
  }

  /** Parses a certificate usage. */
  static final class UseName implements ITypeConverter<LeafPlan.Use> {
    @Override
    public LeafPlan.Use convert(String text) {
      return switch (text) {
        case "client" -> LeafPlan.Use.CLIENT;
        case "server" -> LeafPlan.Use.SERVER;
        case "peer" -> LeafPlan.Use.PEER;
        default ->
            throw new TypeConversionException("'" + text + "' is not one of client, server, peer");
      };
    }
  }

  /** Parses durations such as 90m, 12h, 30d, 2w and 1y. */
  static final class Life implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,6})([mhdwy])");

    @Override
    public Duration convert(String text) {
      Matcher parts = FORM.matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException(
            "'" + text + "' is not a duration such as 12h, 30d or 1y");
      }
      long number = Long.parseLong(parts.group(1));
      return switch (parts.group(2)) {
        case "m" -> Duration.ofMinutes(number);
        case "h" -> Duration.ofHours(number);
        case "d" -> Duration.ofDays(number);
        case "w" -> Duration.ofDays(7 * number);
        default -> Duration.ofDays(365 * number);
      };
    }
  }
}
