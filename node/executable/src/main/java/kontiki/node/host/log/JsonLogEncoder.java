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
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
  static final Pattern FIELD =
      Pattern.compile(
          "(?<!\\S)([a-z][a-z0-9_]*)=(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|(\\[[^\\]]*+\\]|\\S*+))");

  private static final byte[] EMPTY = {};

  private final ThrowableProxyConverter stack = new ThrowableProxyConverter();

  @Override
  public void start() {
    stack.start();
    super.start();
  }

  @Override
  public byte[] headerBytes() {
    return EMPTY;
  }

  @Override
  public byte[] footerBytes() {
    return EMPTY;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    String message = String.valueOf(event.getFormattedMessage());
    var line = new StringBuilder("{");
    appendMember(line, "time", Instant.ofEpochMilli(event.getTimeStamp()).toString()).append(',');
    appendMember(line, "level", event.getLevel().toString()).append(',');
    appendMember(line, "logger", event.getLoggerName()).append(',');
    appendMember(line, "message", message).append(",\"fields\":{");
    String separator = "";
    for (var field : fields(message).entrySet()) {
      appendMember(line.append(separator), field.getKey(), field.getValue());
      separator = ",";
    }
    line.append('}');
    if (event.getThrowableProxy() != null) {
      appendMember(line.append(','), "exception", stack.convert(event));
    }
    return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the message's fields in order. If a key repeats, the first value wins. */
  static Map<String, String> fields(String message) {
    Map<String, String> fields = new LinkedHashMap<>();
    Matcher field = FIELD.matcher(message);
    while (field.find()) {
      String quoted = field.group(2);
      fields.putIfAbsent(field.group(1), quoted == null ? field.group(3) : quoted);
    }
    return fields;
  }

  static StringBuilder appendMember(StringBuilder line, String name, String value) {
    return line.append('"')
        .append(name)
        .append("\":\"")
        .append(JsonEscapeUtil.jsonEscapeString(value))
        .append('"');
  }
}
