package kontiki.node.kubelet.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import kontiki.node.kubelet.logs.CriLineParser;
import kontiki.node.kubelet.logs.CriLogLine;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Converts the CRI log format to what the container wrote, in constant memory: only the header of a
 * line is buffered, and its text is passed through. Input may stop and continue at any byte.
 */
final class CriLogDecoder {
  static final int BUFFER_BYTES = 16 * 1024;

  /** A line is skipped if its timestamp, stream and tag are longer than this. */
  private static final int MAX_HEADER_BYTES = 128;

  private static final int HEADER_FIELDS = 3;

  private final ContainerLogStreamer.Options options;
  private final OutputStream out;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final ByteArrayOutputStream header = new ByteArrayOutputStream();
  private int fields;

  /** The header of the current line; null if the line is not printed. */
  private @Nullable CriLogLine line;

  private boolean inText;
  private boolean continuesLine;
  private long linesToSkip;
  private long written;

  CriLogDecoder(ContainerLogStreamer.Options options, OutputStream out) {
    this.options = options;
    this.out = out;
  }

  /** Starts a new file, skipping the given number of lines. */
  void beginFile(long skippedLines) {
    linesToSkip = skippedLines;
    beginLine();
  }

  /** Prints the data that is currently available in the stream. */
  void print(InputStream in) throws IOException {
    for (int length = in.read(buffer); length > 0 && !isAtLimit(); length = in.read(buffer)) {
      int at = 0;
      while (at < length) {
        at = inText ? readText(at, length) : readHeader(at);
      }
    }
  }

  boolean isAtLimit() {
    return options.limitBytes() >= 0 && written >= options.limitBytes();
  }

  private void beginLine() {
    header.reset();
    fields = 0;
    line = null;
    inText = linesToSkip > 0;
    linesToSkip = Math.max(0, linesToSkip - 1);
  }

  private int readHeader(int at) throws IOException {
    byte next = buffer[at];
    if (next == '\n' || (next == ' ' && ++fields == HEADER_FIELDS)) {
      inText = true;
      line =
          CriLogLine.parse(header.toString(StandardCharsets.ISO_8859_1))
              .filter(this::matchesSince)
              .filter(this::matchesStream)
              .orElse(null);
      if (line != null && options.timestamps() && !continuesLine) {
        byte[] time = (line.timestamp() + " ").getBytes(StandardCharsets.ISO_8859_1);
        write(time, 0, time.length);
      }
      return next == '\n' ? at : at + 1;
    }
    header.write(next);
    inText = header.size() > MAX_HEADER_BYTES;
    return at + 1;
  }

  private int readText(int start, int length) throws IOException {
    int end = CriLineParser.lineEnd(buffer, start, length);
    boolean complete = end < length;
    if (line != null) {
      continuesLine = line.partial();
      write(buffer, start, end - start + (complete && !continuesLine ? 1 : 0));
    }
    if (complete) {
      beginLine();
    }
    return end + 1;
  }

  private boolean matchesStream(CriLogLine candidate) {
    return options.stream().equals("All") || options.stream().equalsIgnoreCase(candidate.stream());
  }

  private boolean matchesSince(CriLogLine candidate) {
    Instant since = options.since();
    return since == null
        || !Timestamps.parse(candidate.timestamp()).map(time -> time.isBefore(since)).orElse(false);
  }

  private void write(byte[] bytes, int offset, int length) throws IOException {
    long remaining = options.limitBytes() < 0 ? length : options.limitBytes() - written;
    int allowed = (int) Math.min(length, remaining);
    out.write(bytes, offset, allowed);
    written += allowed;
  }
}
