package kontiki.pki.ca.internal.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Argument converters and time formatting for the PKI commands. Stateless. */
public final class PkiCliFormats {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MMM dd, yyyy HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private PkiCliFormats() {}

  /** Formats a time for display, to the minute. */
  public static String formatTime(Instant time) {
    return TIME.format(time);
  }

  /** Parses the name of a certificate set. */
  public static final class SetConverter implements ITypeConverter<CertificateSet> {
    @Override
    public CertificateSet convert(String text) {
      return CertificateNames.parseSet(text)
          .orElseThrow(() ->
              new TypeConversionException(
                  "'" + text + "' is not one of " + String.join(", ", new SetNames())));
    }
  }

  /** The names that {@link SetConverter} accepts. */
  public static final class SetNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(CertificateSet.values()).map(CertificateSet::directory).iterator();
    }
  }

  /** The names that {@link UseConverter} accepts. */
  static final class UseNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of("client", "server", "peer").iterator();
    }
  }

  /** Parses a certificate usage. */
  static final class UseConverter implements ITypeConverter<LeafCertificateSpec.Use> {
    @Override
    public LeafCertificateSpec.Use convert(String text) {
      return switch (text) {
        case "client" -> LeafCertificateSpec.Use.CLIENT;
        case "server" -> LeafCertificateSpec.Use.SERVER;
        case "peer" -> LeafCertificateSpec.Use.PEER;
        default ->
            throw new TypeConversionException("'" + text + "' is not one of client, server, peer");
      };
    }
  }

  /** Parses durations such as 90m, 12h, 30d, 2w and 1y. */
  public static final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,6})([mhdwy])");

    @Override
    public Duration convert(String text) {
      Matcher parts = FORMAT.matcher(text);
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
