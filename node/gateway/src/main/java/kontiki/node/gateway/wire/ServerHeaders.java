package kontiki.node.gateway.wire;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;

/** Adds {@code Server} and {@code Date} to a response that lacks them. Thread-safe. */
final class ServerHeaders {
  private static final AsciiString SERVER = AsciiString.cached("kontiki");

  private record FormattedDate(long epochSecond, AsciiString text) {}

  private static volatile FormattedDate date = format(0);

  private ServerHeaders() {}

  static void addMissing(HttpHeaders headers) {
    if (!headers.contains(HttpHeaderNames.SERVER)) {
      headers.add(HttpHeaderNames.SERVER, SERVER);
    }
    if (!headers.contains(HttpHeaderNames.DATE)) {
      long now = System.currentTimeMillis() / 1_000;
      FormattedDate current = date;
      if (current.epochSecond != now) {
        current = format(now);
        date = current;
      }
      headers.add(HttpHeaderNames.DATE, current.text);
    }
  }

  /**
   * The library's formatters load locale data, which would stall the first response's event loop.
   */
  private static FormattedDate format(long epochSecond) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(epochSecond, 0, ZoneOffset.UTC);
    return new FormattedDate(
        epochSecond,
        AsciiString.of(
            String.join(
                " ",
                abbreviation(time.getDayOfWeek()) + ",",
                twoDigits(time.getDayOfMonth()),
                abbreviation(time.getMonth()),
                Integer.toString(time.getYear()),
                twoDigits(time.getHour())
                    + ":"
                    + twoDigits(time.getMinute())
                    + ":"
                    + twoDigits(time.getSecond()),
                "GMT")));
  }

  private static String abbreviation(Enum<?> value) {
    return value.name().charAt(0) + value.name().substring(1, 3).toLowerCase(Locale.ROOT);
  }

  private static String twoDigits(int number) {
    return (number < 10 ? "0" : "") + number;
  }
}
