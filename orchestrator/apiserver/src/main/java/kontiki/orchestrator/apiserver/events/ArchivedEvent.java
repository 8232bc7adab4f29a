package kontiki.orchestrator.apiserver.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * One version of an event, which is one line of an archive file.
 *
 * @param time when the API server wrote it
 * @param event a core/v1 Event; must not be modified
 */
record ArchivedEvent(Instant time, long revision, JsonObject event) {
  static final int MAX_LINE_BYTES = 32 << 10;
  private static final int MAX_MESSAGE_CHARS = 4096;

  /** Takes ownership of the event, and removes what is large and not needed to read it. */
  static ArchivedEvent of(Instant time, long revision, JsonObject event) {
    List.of("managedFields", "annotations", "labels", "ownerReferences", "finalizers")
        .forEach(event.ensureObject("metadata")::remove);
    String message = event.string("message", "");
    if (message.codePointCount(0, message.length()) > MAX_MESSAGE_CHARS) {
      event.put(
          "message",
          message.substring(0, message.offsetByCodePoints(0, MAX_MESSAGE_CHARS)) + "...");
    }
    return new ArchivedEvent(time, revision, event);
  }

  /** Returns null if the line is damaged. */
  static @Nullable ArchivedEvent parse(byte[] line) {
    try {
      JsonObject record = Json.parseObject(line);
      Instant time = Timestamps.parse(record.string("time", ""));
      JsonObject event = record.object("event");
      return time == null || event == null
          ? null
          : new ArchivedEvent(time, record.integer("revision", 0), event);
    } catch (TreeSyntaxException damaged) {
      return null;
    }
  }

  /** Splits a file into lines, without an unfinished last one. */
  static List<byte[]> lines(byte[] content) {
    List<byte[]> lines = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < content.length; i++) {
      if (content[i] == '\n') {
        lines.add(Arrays.copyOfRange(content, start, i));
        start = i + 1;
      }
    }
    return lines;
  }

  /** Returns the line with its newline. */
  byte[] encode() {
    return (Json.writeText(
                JsonObject.of(
                    "time", Timestamps.micros(time), "revision", revision, "event", event))
            + "\n")
        .getBytes(UTF_8);
  }
}
