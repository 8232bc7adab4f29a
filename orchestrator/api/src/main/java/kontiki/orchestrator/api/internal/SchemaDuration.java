package kontiki.orchestrator.api.internal;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.GoDuration;
import org.jspecify.annotations.Nullable;

/**
 * Parses the OpenAPI format {@code duration}: a Go duration, or counts with units up to weeks, such
 * as {@code 1d} or {@code 3 weeks} (kube-openapi, pkg/validation/strfmt).
 */
public final class SchemaDuration {
  private static final Pattern TERM = Pattern.compile("(?<!\\d)(\\d{1,18})\\s*+([A-Za-zµ]++)");

  private static final Map<Pattern, Duration> UNITS =
      Map.of(
          Pattern.compile("ns|nano.*"), Duration.ofNanos(1),
          Pattern.compile("us|µs|micro.*"), Duration.ofNanos(1000),
          Pattern.compile("ms|milli.*"), Duration.ofMillis(1),
          Pattern.compile("s|sec.*"), Duration.ofSeconds(1),
          Pattern.compile("m|min.*"), Duration.ofMinutes(1),
          Pattern.compile("h|hr|hour.*"), Duration.ofHours(1),
          Pattern.compile("d|day.*"), Duration.ofDays(1),
          Pattern.compile("w|wk|week.*"), Duration.ofDays(7));

  private SchemaDuration() {}

  /** Returns the duration in nanoseconds, or null if the text has no count with a known unit. */
  public static @Nullable Long parse(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos != null) {
      return nanos;
    }
    Matcher term = TERM.matcher(text);
    while (term.find()) {
      for (Map.Entry<Pattern, Duration> unit : UNITS.entrySet()) {
        if (unit.getKey().matcher(term.group(2).toLowerCase(Locale.ROOT)).matches()) {
          long added = Long.parseLong(term.group(1)) * unit.getValue().toNanos();
          nanos = nanos == null ? added : nanos + added;
        }
      }
    }
    return nanos;
  }
}
