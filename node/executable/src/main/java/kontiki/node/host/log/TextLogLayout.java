package kontiki.node.host.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.event.KeyValuePair;

/**
 * Formats each log event as one line of text. Control characters are escaped and stack trace lines
 * are indented, so user input can neither forge a log line nor send escape sequences to a terminal.
 * Thread-safe.
 */
final class TextLogLayout extends LayoutBase<ILoggingEvent> {
  private static final int LEVEL_WIDTH = 5;

  /** Formatting a date costs more than the rest of a line. */
  private volatile Second latest = Second.of(0);

  private record Second(long epochSecond, String text) {
    static Second of(long epochSecond) {
      return new Second(
          epochSecond, Instant.ofEpochSecond(epochSecond).toString().replace('Z', '.'));
    }
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    StringBuilder text = new StringBuilder(256);
    appendTime(text, event.getTimeStamp());
    String level = event.getLevel().toString();
    text.append(' ').append(level).repeat(' ', LEVEL_WIDTH + 1 - level.length());
    String logger = event.getLoggerName();
    appendEscaped(text, logger.substring(logger.lastIndexOf('.') + 1));
    appendEscaped(text.append(' '), String.valueOf(event.getFormattedMessage()));
    text.append(' ');
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    for (int i = 0; pairs != null && i < pairs.size(); i++) {
      KeyValuePair pair = pairs.get(i);
      appendEscaped(text, (i == 0 ? "" : " ") + pair.key + "=\"" + pair.value + '"');
    }
    text.append('\n');
    if (event.getThrowableProxy() != null) {
      for (String line : ThrowableProxyUtil.asString(event.getThrowableProxy()).lines().toList()) {
        appendEscaped(text.append('\t'), line);
        text.append('\n');
      }
    }
    return text.toString();
  }

  private void appendTime(StringBuilder text, long epochMillis) {
    Second second = latest;
    if (second.epochSecond != epochMillis / 1000) {
      second = Second.of(epochMillis / 1000);
      latest = second;
    }
    long millis = epochMillis % 1000;
    text.append(second.text).append(millis / 100).append(millis / 10 % 10).append(millis % 10);
    text.append('Z');
  }

  private static void appendEscaped(StringBuilder text, String line) {
    int copied = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if ((c != '\t' && Character.isISOControl(c)) || c == '\u2028' || c == '\u2029') {
        text.append(line, copied, i);
        text.append(c == '\n' ? "\\n" : "\\u" + HexFormat.of().toHexDigits(c));
        copied = i + 1;
      }
    }
    text.append(line.substring(copied));
  }
}
