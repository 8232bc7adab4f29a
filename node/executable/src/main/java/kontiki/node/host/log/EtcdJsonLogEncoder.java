package kontiki.node.host.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;

/**
 * Encodes each log event as one line of JSON with etcd's field names: {@code level}, {@code ts},
 * {@code caller}, {@code msg} and {@code stacktrace}. As in etcd, the {@code key=value} pairs at
 * the end of a message become top-level fields. The caller is the name of the logger.
 */
final class EtcdJsonLogEncoder extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final Set<String> RESERVED = Set.of("level", "ts", "caller", "msg", "stacktrace");
  private static final byte[] EMPTY = {};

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
    int textEnd = startOfFields(message);
    Map<String, String> members = new LinkedHashMap<>();
    members.put("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
    members.put("ts", TIME.format(event.getInstant()));
    members.put("caller", event.getLoggerName());
    members.put("msg", textEnd == 0 ? message : message.substring(0, textEnd).strip());
    JsonLogEncoder.fields(message.substring(textEnd))
        .forEach((name, value) ->
            members.put(RESERVED.contains(name) ? "field-" + name : name.replace('_', '-'), value));
    if (event.getThrowableProxy() != null) {
      members.putIfAbsent("error", String.valueOf(event.getThrowableProxy().getMessage()));
      members.put("stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    StringBuilder line = new StringBuilder();
    members.forEach((name, value) ->
        JsonLogEncoder.appendMember(line.append(line.isEmpty() ? '{' : ','), name, value));
    return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the index after which the message has only fields, or its length if it ends in text.
   */
  private static int startOfFields(String message) {
    int start = 0;
    int end = 0;
    for (Matcher field = JsonLogEncoder.FIELD.matcher(message); field.find(); end = field.end()) {
      if (!message.substring(end, field.start()).isBlank()) {
        start = field.start();
      }
    }
    return message.substring(end).isBlank() ? start : message.length();
  }
}
