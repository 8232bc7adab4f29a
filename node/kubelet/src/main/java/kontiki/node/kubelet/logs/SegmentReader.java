package kontiki.node.kubelet.logs;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Reads the segments of one log in order. After {@link #close}, a read opens the file again. */
final class SegmentReader implements LogReader {
  private static final int INFLATER_INPUT_BYTES = 16 * 1024;
  private static final byte[] NOTHING = {};

  private final ContainerLogFiles log;
  private final boolean follows;
  private LogPosition position;
  private @Nullable InputStream in;

  /** The bytes after the position that were already read: the beginning of a line. */
  private byte[] rest = NOTHING;

  /** Whether the position is inside a line that was truncated. */
  private boolean skippingLine;

  /**
   * Creates a reader.
   *
   * @param follows whether to stay in a rotated file for as long as the runtime may write to it
   */
  SegmentReader(ContainerLogFiles log, LogPosition from, boolean follows) {
    this.follows = follows;
    this.log = log;
    this.position = from;
  }

  @Override
  public LogPosition position() {
    return position;
  }

  boolean isOpen() {
    return in != null;
  }

  @Override
  public Result read(byte[] buffer) throws IOException {
    return read(buffer, buffer.length);
  }

  /** Like {@link #read(byte[])}, but reads more than the preferred bytes only for a long line. */
  Result read(byte[] buffer, int preferredBytes) throws IOException {
    try {
      Result result = null;
      while (result == null) {
        result = advance(buffer, preferredBytes);
      }
      return result;
    } catch (ZipException | EOFException damaged) {
      moveTo(position.segment() + 1);
      return new Removed(1);
    }
  }

  /** Returns a result, or null if it only opened a file or moved the position. */
  private @Nullable Result advance(byte[] buffer, int preferredBytes) throws IOException {
    // These are checked first: what was written before they became true is then read below.
    boolean complete = log.isComplete();
    boolean closed =
        follows ? log.isClosed(position.segment()) : position.segment() < log.currentNumber();
    if (in == null) {
      return open(complete);
    }
    if (rest.length >= buffer.length) {
      close();
      return null;
    }
    int length = fill(in, buffer, preferredBytes);
    if (length > 0) {
      return lines(buffer, length, closed || complete);
    }
    if (!closed) {
      if (position.offset() == 0) {
        close(); // An empty file may be replaced without a rotation.
      }
      return new End(complete);
    }
    moveTo(position.segment() + 1);
    return null;
  }

  /** Reads until the buffer has a newline or is full, or the file ends. Returns the length. */
  private int fill(InputStream file, byte[] buffer, int step) throws IOException {
    int length = rest.length;
    System.arraycopy(rest, 0, buffer, 0, length);
    rest = NOTHING;
    int searched = 0;
    while (true) {
      int read = file.readNBytes(buffer, length, Math.min(step, buffer.length - length));
      length += read;
      if (read == 0 || CriLineParser.lineEnd(buffer, searched, length) < length) {
        return length;
      }
      searched = length;
    }
  }

  private @Nullable Result lines(byte[] buffer, int length, boolean isFinal) {
    LogPosition start = position;
    if (skippingLine) {
      int end = CriLineParser.lineEnd(buffer, 0, length);
      skippingLine = end == length;
      consume(buffer, Math.min(end + 1, length), length);
      return null;
    }
    int whole = CriLineParser.lineStart(buffer, 0, length);
    if (whole > 0) {
      consume(buffer, whole, length);
      return new Lines(start, whole, false);
    }
    if (length < buffer.length && !isFinal) {
      consume(buffer, 0, length);
      return new End(false);
    }
    consume(buffer, length, length);
    skippingLine = length == buffer.length;
    int end = Math.min(length, buffer.length - 1);
    buffer[end] = '\n';
    return new Lines(start, end + 1, skippingLine);
  }

  private void consume(byte[] buffer, int consumed, int length) {
    position = position.plus(consumed);
    rest = Arrays.copyOfRange(buffer, consumed, length);
  }

  private @Nullable Result open(boolean complete) throws IOException {
    return switch (log.open(position.segment())) {
      case ContainerLogFiles.NotWritten _ -> new End(complete);
      case ContainerLogFiles.Missing(long next) -> {
        long lost = Math.max(1, next - position.segment());
        moveTo(next);
        yield new Removed(lost);
      }
      case ContainerLogFiles.Opened(FileChannel channel, boolean compressed) -> {
        in = Channels.newInputStream(channel);
        if (compressed) {
          in = new GZIPInputStream(in, INFLATER_INPUT_BYTES);
          in.skipNBytes(position.offset());
        } else {
          channel.position(position.offset());
        }
        yield null;
      }
    };
  }

  private void moveTo(long segment) throws IOException {
    close();
    skippingLine = false;
    position = new LogPosition(segment, 0);
  }

  @Override
  public void close() throws IOException {
    InputStream open = in;
    in = null;
    rest = NOTHING;
    if (open != null) {
      open.close();
    }
  }
}
