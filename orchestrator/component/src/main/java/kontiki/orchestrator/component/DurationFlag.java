package kontiki.orchestrator.component;

import java.time.Duration;
import kontiki.orchestrator.api.value.GoDuration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses Go-style duration flags, such as 500ms, 15s, 5m0s and 1h30m. */
public final class DurationFlag implements ITypeConverter<Duration> {

  @Override
  public Duration convert(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null && text.matches("[0-9]{1,9}h")) {
      // Beyond Go's limit of 292 years, as in --ttl 8760000h for "never".
      return Duration.parse("PT" + text);
    }
    if (nanos == null || nanos < 0) {
      throw new TypeConversionException(
          "'" + text + "' is not a valid duration; use for example 500ms, 15s or 1h30m");
    }
    return Duration.ofNanos(nanos);
  }
}
