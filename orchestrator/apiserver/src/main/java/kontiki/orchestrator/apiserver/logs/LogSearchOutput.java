package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.LogWireFormat;

/** Writes a search response, and holds records back while it selects the tail. Not thread-safe. */
final class LogSearchOutput {
  private static final int MAX_TAIL_BYTES = 8 << 20;

  private final OutputStream body;
  private final Deque<byte[]> tail = new ArrayDeque<>();
  private int tailLines;
  private long tailBytes;
  private boolean tailTruncated;

  /**
   * @param tailLines -1 to write every record at once
   */
  LogSearchOutput(OutputStream body, int tailLines) {
    this.body = body;
    this.tailLines = tailLines;
  }

  void write(LogItem item) throws IOException {
    byte[] line = LogWireFormat.encode(item);
    if (tailLines < 0 || !(item instanceof LogRecord)) {
      body.write(line);
      return;
    }
    tail.add(line);
    tailBytes += line.length;
    while (tail.size() > tailLines || tailBytes > MAX_TAIL_BYTES) {
      tailTruncated |= tail.size() <= tailLines;
      tailBytes -= tail.remove().length;
    }
  }

  /** Writes the tail. Later records are written at once. */
  void finishTail() throws IOException {
    if (tailTruncated && tail.size() < tailLines) {
      String message = "only the last %d lines fit into the limit of %d MiB for a tail";
      write(
          new LogItem.Warning(
              LogItem.Reason.Truncated,
              "",
              String.format(message, tail.size(), MAX_TAIL_BYTES >> 20)));
    }
    tailLines = -1;
    while (!tail.isEmpty()) {
      body.write(tail.remove());
    }
  }

  void flush() throws IOException {
    body.flush();
  }
}
