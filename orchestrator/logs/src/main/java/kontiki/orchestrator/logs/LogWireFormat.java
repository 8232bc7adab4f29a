package kontiki.orchestrator.logs;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/** The lines of a search response: JSON objects whose {@code type} tells them apart. */
public final class LogWireFormat {
  public static final String CONTENT_TYPE = "application/x-ndjson";

  /** A control character takes six bytes in JSON. */
  static final int MAX_LINE_BYTES = 6 * LogRecord.MAX_MESSAGE_BYTES + 4096;

  private static final JsonLimits LIMITS = new JsonLimits(8, MAX_LINE_BYTES, 64);
  private static final int MAX_NAME_LENGTH = 253;

  private LogWireFormat() {}

  /** Returns the item's line, with the final newline. */
  public static byte[] encode(LogItem item) {
    byte[] json = Json.write(toJson(item));
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  public static JsonObject toJson(LogItem item) {
    return switch (item) {
      case LogRecord(Instant time, LogOrigin origin, String stream, String text, boolean cut) -> {
        JsonObject tree =
            JsonObject.of("type", "record", "time", time.toString())
                .put("namespace", origin.namespace())
                .put("namespaceUID", origin.namespaceUid())
                .put("pod", origin.pod())
                .put("podUID", origin.podUid())
                .put("container", origin.container())
                .put("restartCount", (long) origin.restartCount())
                .put("node", origin.node())
                .put("stream", stream)
                .put("message", text);
        yield cut ? tree.put("truncated", true) : tree;
      }
      case LogItem.Progress(Instant time) ->
          JsonObject.of("type", "progress", "time", time.toString());
      case LogItem.Warning(LogItem.Reason reason, String node, String message) ->
          JsonObject.of(
              "type", "warning", "reason", reason.name(), "node", node, "message", message);
      case LogItem.End _ -> JsonObject.of("type", "end");
    };
  }

  /** Returns null for a type that a later version added. */
  static @Nullable LogItem decode(byte[] line) throws IOException {
    try {
      JsonObject tree = Json.parseObject(line, LIMITS);
      return switch (tree.string("type", "")) {
        case "record" -> toRecord(tree);
        case "progress" -> new LogItem.Progress(Instant.parse(tree.string("time", "")));
        case "warning" ->
            new LogItem.Warning(reason(tree), name(tree, "node"), tree.string("message", ""));
        case "end" -> new LogItem.End();
        default -> null;
      };
    } catch (TreeSyntaxException | DateTimeException invalid) {
      // The cause can quote the line, so it stays out of the message.
      throw new IOException("the response has an invalid line", invalid);
    }
  }

  private static LogItem.Reason reason(JsonObject tree) {
    return Arrays.stream(LogItem.Reason.values())
        .filter(reason -> reason.name().equals(tree.string("reason")))
        .findFirst()
        .orElse(LogItem.Reason.Unknown);
  }

  private static LogRecord toRecord(JsonObject tree) throws IOException {
    return new LogRecord(
        Instant.parse(tree.string("time", "")),
        new LogOrigin(
            name(tree, "namespace"),
            name(tree, "namespaceUID"),
            name(tree, "pod"),
            name(tree, "podUID"),
            name(tree, "container"),
            Math.clamp(tree.integer("restartCount", 0), 0, Integer.MAX_VALUE),
            name(tree, "node")),
        name(tree, "stream"),
        tree.string("message", ""),
        tree.bool("truncated"));
  }

  private static String name(JsonObject tree, String key) throws IOException {
    String name = tree.string(key, "");
    if (name.length() > MAX_NAME_LENGTH) {
      throw new IOException("the response has an invalid " + key);
    }
    return name;
  }
}
