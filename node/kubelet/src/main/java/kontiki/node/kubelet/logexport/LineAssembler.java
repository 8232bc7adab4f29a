package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import kontiki.node.kubelet.logs.CriLineParser;
import kontiki.node.kubelet.logs.LogPosition;
import kontiki.node.kubelet.logs.LogReader;
import org.jspecify.annotations.Nullable;

/**
 * Joins the partial CRI lines of each stream. The result depends only on the log's content: an
 * assembler that starts at {@link #position} produces the same lines, with the same IDs, as one
 * that continues. Invalid UTF-8 becomes U+FFFD. Not thread-safe.
 */
final class LineAssembler {
  /** A line that is still incomplete after this many bytes of the log is sent in parts. */
  static final int MAX_LINE_SPAN_BYTES = 256 * 1024;

  private static final int MAX_CONTINUATION_BYTES = 3;

  private final CriLineParser parser = new CriLineParser();
  private final String idPrefix;
  private final LogOrigin origin;
  private final Stream stdout;
  private final Stream stderr;
  private final List<Stream> streams;

  /** Lines before this position were read earlier, and their defects were counted then. */
  private final LogPosition counted;

  private long bytesRead;

  LineAssembler(String idPrefix, LogOrigin origin, ExportPosition from, LogPosition counted) {
    this.idPrefix = idPrefix;
    this.origin = origin;
    this.counted = counted;
    stdout = new Stream("stdout", from.stdout());
    stderr = new Stream("stderr", from.stderr());
    streams = List.of(stdout, stderr);
  }

  LogOrigin origin() {
    return origin;
  }

  /** Adds the lines that this part of the log completes to the chunk. */
  void add(LogReader.Lines read, byte[] buffer, LogChunk chunk) {
    int start = 0;
    while (start < read.length()) {
      int end = CriLineParser.lineEnd(buffer, start, read.length());
      LogPosition position = read.start().plus(start);
      boolean isValid = addCriLine(position, buffer, start, end, chunk);
      if (!position.isBefore(counted)) {
        chunk.malformedLines += isValid ? 0 : 1;
        chunk.truncatedLines += isValid && read.truncated() ? 1 : 0;
      }
      bytesRead += end + 1 - start;
      for (Stream stream : streams) {
        if (stream.span() > (stream.mayEndInCharacter ? 2 : 1) * MAX_LINE_SPAN_BYTES) {
          stream.emit(true, chunk);
        }
      }
      start = end + 1;
    }
  }

  private boolean addCriLine(
      LogPosition position, byte[] buffer, int start, int end, LogChunk chunk) {
    if (!parser.parse(buffer, start, end)) {
      return false;
    }
    Stream stream = parser.isStderr() ? stderr : stdout;
    if (!position.isBefore(stream.from)) {
      int text = parser.text();
      if (parser.isPartial() && (stream.line == null || stream.span() > MAX_LINE_SPAN_BYTES)) {
        text = stream.finishCharacter(buffer, text, end, chunk);
      }
      stream.begin(position, parser.time()).write(buffer, text, end - text);
      stream.mayEndInCharacter = end > text && buffer[end - 1] < 0;
      if (!parser.isPartial()) {
        stream.emit(false, chunk);
      }
    }
    return true;
  }

  /** Adds the incomplete lines to the chunk, when their rest will never be read. */
  void flush(LogChunk chunk) {
    streams.forEach(stream -> stream.emit(true, chunk));
  }

  /** Returns where to continue, given the position after the last CRI line that was added. */
  ExportPosition position(LogPosition read) {
    return new ExportPosition(stdout.position(read), stderr.position(read));
  }

  private record IncompleteLine(LogPosition start, Instant time, ByteArrayOutputStream text) {}

  private final class Stream {
    private final String name;
    private final LogPosition from;
    private @Nullable IncompleteLine line;
    private long bytesBeforeLine;
    private boolean mayEndInCharacter;

    Stream(String name, LogPosition from) {
      this.name = name;
      this.from = from;
    }

    /** Returns the text of the incomplete line, which starts here if there is none. */
    ByteArrayOutputStream begin(LogPosition position, Instant time) {
      if (line == null) {
        line = new IncompleteLine(position, time, new ByteArrayOutputStream());
        bytesBeforeLine = bytesRead;
      }
      return line.text();
    }

    long span() {
      return bytesRead - bytesBeforeLine;
    }

    /**
     * Gives the UTF-8 continuation bytes at the start of a CRI line to the part before it, and
     * emits that part. After a restart that part has been sent, so they are skipped.
     *
     * @return the index after these bytes
     */
    int finishCharacter(byte[] buffer, int text, int end, LogChunk chunk) {
      int next = text;
      while (next < Math.min(end, text + MAX_CONTINUATION_BYTES) && (buffer[next] & 0xC0) == 0x80) {
        next++;
      }
      if (line != null) {
        line.text().write(buffer, text, next - text);
      }
      emit(true, chunk);
      return next;
    }

    void emit(boolean partial, LogChunk chunk) {
      if (line == null) {
        return;
      }
      LogPosition start = line.start();
      // The time keeps the ID unique if a log is removed and a new one gets its name.
      String id =
          idPrefix + "-" + start.segment() + "-" + start.offset() + "-" + line.time().getNano();
      chunk.lines.add(
          new ExportLine(origin, id, line.time(), name, line.text().toString(UTF_8), partial));
      chunk.bytes += line.text().size() + origin.bytesPerLine();
      line = null;
    }

    LogPosition position(LogPosition read) {
      return line == null ? ExportPosition.later(from, read) : line.start();
    }
  }
}
