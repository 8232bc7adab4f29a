package kontiki.node.host.log;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.util.HexFormat;

/**
 * Formats each log event as one line of text. Control characters are escaped and stack trace lines
 * are indented, so user input can neither forge a log line nor send escape sequences to a terminal.
 */
final class TextLogLayout extends PatternLayout {
  TextLogLayout() {
    setPattern("%d{\"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'\", UTC} %-5level %logger{0} %msg %kvp%nopex");
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    StringBuilder text = new StringBuilder();
    appendLine(text, super.doLayout(event));
    if (event.getThrowableProxy() != null) {
      ThrowableProxyUtil.asString(event.getThrowableProxy())
          .lines()
          .forEach(line -> appendLine(text.append('\t'), line));
    }
    return text.toString();
  }

  private static void appendLine(StringBuilder text, String line) {
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '\n') {
        text.append("\\n");
      } else if (c != '\t' && Character.isISOControl(c) || c == '\u2028' || c == '\u2029') {
        text.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        text.append(c);
      }
    }
    text.append('\n');
  }
}
