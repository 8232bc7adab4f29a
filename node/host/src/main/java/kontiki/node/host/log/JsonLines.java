package kontiki.node.host.log;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.encoder.JsonEscapeUtil;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes each log event as one line of JSON with {@code time}, {@code level}, {@code logger} and
 * the formatted {@code message}. Each {@code key=value} pair of the message also appears as a
 * string under {@code fields}, and a stack trace goes in {@code exception}. Logback calls the
 * encoder from one thread at a time.
 */
final class JsonLines extends EncoderBase<ILoggingEvent> {
  private static final Pattern FIELD =
      Pattern.compile(
          "(?<!\\S)([a-z][a-z0-9_]*)=(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|(\\[[^\\]]*+\\]|\\S*+))");

  private static final byte[] NOTHING = {};

  private final ThrowableProxyConverter stack = new ThrowableProxyConverter();

  @Override
  public void start() {
    stack.start();
    super.start();
  }

  @Override
  public byte[] headerBytes() {
    return NOTHING;
  }

  @Override
  public byte[] footerBytes() {
    return NOTHING;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    String message = String.valueOf(event.getFormattedMessage());
    var line = new StringBuilder("{");
    member(line, "time", Instant.ofEpochMilli(event.getTimeStamp()).toString()).append(',');
    member(line, "level", event.getLevel().toString()).append(',');
    member(line, "logger", event.getLoggerName()).append(',');
    member(line, "message", message).append(",\"fields\":{");
    String between = "";
    for (var field : fields(message).entrySet()) {
      member(line.append(between), field.getKey(), field.getValue());
      between = ",";
    }
    line.append('}');
    if (event.getThrowableProxy() != null) {
      member(line.append(','), "exception", stack.convert(event));
    }
    return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the message's fields in order. If a key repeats, the first value wins. */
  private static Map<String, String> fields(String message) {
    Map<String, String> fields = new LinkedHashMap<>();
    Matcher field = FIELD.matcher(message);
    while (field.find()) {
      String quoted = field.group(2);
      fields.putIfAbsent(field.group(1), quoted == null ? field.group(3) : quoted);
    }
    return fields;
  }

  private static StringBuilder member(StringBuilder line, String name, String value) {
    return line.append('"')
        .append(name)
        .append("\":\"")
        .append(JsonEscapeUtil.jsonEscapeString(value))
        .append('"');
  }
}
