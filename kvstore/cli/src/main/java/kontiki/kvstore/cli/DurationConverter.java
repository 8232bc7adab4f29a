package kontiki.kvstore.cli;

import java.time.Duration;
import kontiki.base.text.GoDurationParser;
import picocli.CommandLine.ITypeConverter;

/** Parses durations such as 5s, 200ms or 1m30s. */
public final class DurationConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    return GoDurationParser.parseUnsigned(text);
  }
}
