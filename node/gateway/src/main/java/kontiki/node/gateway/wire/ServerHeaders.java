package kontiki.node.gateway.wire;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.time.Instant;
import java.util.Date;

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

  private static FormattedDate format(long epochSecond) {
    return new FormattedDate(
        epochSecond,
        AsciiString.of(DateFormatter.format(Date.from(Instant.ofEpochSecond(epochSecond)))));
  }
}
