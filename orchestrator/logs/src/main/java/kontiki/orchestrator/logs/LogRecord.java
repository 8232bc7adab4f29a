package kontiki.orchestrator.logs;

import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * A log line, or the lines of a joined stack trace.
 *
 * @param stream {@code stdout} or {@code stderr}
 * @param message the text without the final newline
 * @param truncated whether the line was longer than {@code message}
 */
public record LogRecord(
    Instant time, LogOrigin origin, String stream, String message, boolean truncated)
    implements LogItem {
  /** The longest message. Longer ones are cut. */
  public static final int MAX_MESSAGE_BYTES = 256 << 10;

  private static final int OVERHEAD_BYTES = 512;

  /** Decodes {@code text[from, to)}, replaces invalid UTF-8 with U+FFFD and cuts a long line. */
  public static LogRecord of(
      Instant time, LogOrigin origin, String stream, byte[] text, int from, int to) {
    int length = Math.min(to - from, MAX_MESSAGE_BYTES);
    String message = new String(text, from, length, StandardCharsets.UTF_8);
    return new LogRecord(time, origin, stream, message, length < to - from);
  }

  /** An estimate of the heap that this record uses, for bounding buffers. */
  public long heapBytes() {
    return OVERHEAD_BYTES + 2L * message.length();
  }
}
