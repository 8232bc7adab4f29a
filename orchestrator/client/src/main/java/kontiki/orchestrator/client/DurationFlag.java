package kontiki.orchestrator.client;

import java.time.Duration;
import kontiki.orchestrator.api.value.GoDuration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses Go-style duration flags, such as 500ms, 15s, 5m0s and 1h30m. */
public final class DurationFlag implements ITypeConverter<Duration> {

  @Override
  public Duration convert(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null || nanos < 0) {
      throw new TypeConversionException(
          "'" + text + "' is not a valid duration; use for example 500ms, 15s or 1h30m");
    }
    return Duration.ofNanos(nanos);
  }
}
