package kontiki.orchestrator.cli;

import java.time.Duration;
import kontiki.orchestrator.api.value.GoDuration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration flag as kubectl does: {@code 0}, {@code 1.5s}, {@code 5m}, {@code -1s}. */
public final class GoDurationConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration; write for example 30s, 5m or 1h30m");
    }
    return Duration.ofNanos(nanos);
  }
}
