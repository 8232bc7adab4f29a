package kontiki.orchestrator.logs;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads a search response in bounded memory. Not thread-safe; the caller closes the stream. */
public final class LogItemReader {
  private final InputStream in;
  private final byte[] buffer = new byte[16 << 10];
  private int position;
  private int limit;

  public LogItemReader(InputStream in) {
    this.in = in;
  }

  /**
   * Blocks for the next item. Stop at {@link LogItem.End}.
   *
   * @throws IOException if the response stops early, or a line is invalid or too long
   */
  public LogItem next() throws IOException {
    LogItem item = null;
    while (item == null) {
      item = LogWireFormat.decode(line());
    }
    return item;
  }

  /** Whether data is waiting. If not, a caller that buffers its output should flush it. */
  public boolean hasBufferedData() {
    return position < limit;
  }

  private byte[] line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(512);
    while (true) {
      int start = position;
      while (position < limit && buffer[position] != '\n') {
        position++;
      }
      if (line.size() + position - start > LogWireFormat.MAX_LINE_BYTES) {
        throw new IOException("the response has a line that is too long");
      }
      line.write(buffer, start, position - start);
      if (position < limit) {
        position++;
        return line.toByteArray();
      }
      position = 0;
      limit = in.read(buffer);
      if (limit < 0) {
        throw new EOFException("the response stopped before the search was complete");
      }
    }
  }
}
