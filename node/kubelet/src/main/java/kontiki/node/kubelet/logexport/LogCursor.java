package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.util.UUID;
import kontiki.node.kubelet.logs.ContainerLog;
import kontiki.node.kubelet.logs.ContainerLogs;
import kontiki.node.kubelet.logs.LogPosition;
import kontiki.node.kubelet.logs.LogReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far one container log has been read, and how far it has been delivered. Not thread-safe. */
final class LogCursor {
  private static final Logger LOG = LoggerFactory.getLogger(LogCursor.class);

  private record OpenLog(LogReader reader, LineAssembler assembler) {}

  private final ContainerLogs logs;
  private final String node;
  private ContainerLog log;
  private ExportPosition delivered;
  private ExportPosition read;

  /** The end of what was read, including incomplete lines. */
  private LogPosition scanned;

  /** Whether it loses nothing when the log is removed. */
  private boolean finished;

  private @Nullable OpenLog open;
  private @Nullable Instant behindSince;
  private Instant postponedUntil = Instant.MIN;

  LogCursor(ContainerLogs logs, String node, ContainerLog log, PositionFile.Entry saved) {
    this.logs = logs;
    this.node = node;
    this.log = log;
    delivered = saved.position();
    finished = saved.finished();
    read = delivered;
    scanned = delivered.latest();
  }

  String namespace() {
    return log.pod().namespace();
  }

  PositionFile.Entry saved() {
    return new PositionFile.Entry(delivered, finished);
  }

  /** Returns since when the log has had unsent lines; null if it has none. */
  @Nullable Instant behindSince() {
    return behindSince;
  }

  boolean isPostponed(Instant now) {
    boolean clockWasSetBack = postponedUntil.isAfter(now.plus(LogCursors.POSTPONEMENT));
    return now.isBefore(postponedUntil) && !clockWasSetBack;
  }

  /** Takes the log's latest metadata, and checks it for new lines. */
  void refresh(ContainerLog latest, boolean selected, Instant now) {
    log = latest;
    // Ask first: a log that is complete cannot grow after the check for data.
    boolean complete = logs.isComplete(log);
    boolean endsInPartialLine = complete && !read.earliest().equals(scanned);
    boolean isBehind =
        selected
            && (!read.equals(delivered) || endsInPartialLine || logs.hasDataAfter(log, scanned));
    // An empty log is removed with its pod, possibly before it is seen to be complete.
    finished = !selected || (!isBehind && (complete || scanned.equals(LogPosition.START)));
    if (!isBehind) {
      behindSince = null;
      close();
    } else if (behindSince == null) {
      behindSince = now;
    }
  }

  /** Adds about one buffer of new lines to the chunk. */
  void readInto(LogChunk chunk, byte[] buffer) throws IOException {
    OpenLog current = open();
    LogReader reader = current.reader();
    LineAssembler assembler = current.assembler();
    // After reopening, the incomplete lines are read again first.
    do {
      LogPosition before = reader.position();
      switch (reader.read(buffer)) {
        case LogReader.Lines lines -> assembler.add(lines, buffer, chunk);
        case LogReader.Removed(long segments) -> {
          assembler.flush(chunk);
          chunk.removedFiles += segments;
          if (reader.position().isBefore(before)) {
            // The position belonged to an earlier log with this ID.
            scanned = reader.position();
            read = new ExportPosition(scanned, scanned);
            close();
            return;
          }
        }
        case LogReader.End(boolean complete) -> {
          if (complete) {
            assembler.flush(chunk);
          }
          chunk.reachedEnd = true;
        }
      }
    } while (!chunk.reachedEnd && !scanned.isBefore(reader.position()));
    scanned = ExportPosition.later(scanned, reader.position());
    read = assembler.position(reader.position());
  }

  private OpenLog open() {
    LogOrigin origin = LogOrigin.of(log);
    if (open != null && !open.assembler().origin().equals(origin)) {
      close();
    }
    if (open == null) {
      UUID logId = UUID.nameUUIDFromBytes((node + "/" + log.id()).getBytes(UTF_8));
      String idPrefix = logId.toString().replace("-", "");
      open =
          new OpenLog(
              logs.open(log, read.earliest()), new LineAssembler(idPrefix, origin, read, scanned));
    }
    return open;
  }

  /** Records that everything that was read has been delivered. */
  void commit(LogChunk chunk) {
    delivered = read;
    if (chunk.reachedEnd) {
      behindSince = null;
    } else if (!chunk.lines.isEmpty()) {
      behindSince = chunk.lines.getLast().time();
    }
  }

  /** Goes back to the first line that was not delivered, and reads nothing before {@code until}. */
  void rewind(Instant until) {
    close();
    read = delivered;
    scanned = delivered.latest();
    postponedUntil = until;
  }

  /** Releases the file and the buffers. The next read opens the log again. */
  void close() {
    OpenLog closing = open;
    open = null;
    try {
      if (closing != null) {
        closing.reader().close();
      }
    } catch (IOException failure) {
      LOG.debug("log={} event=close-failed error={}", log.id(), failure.toString());
    }
  }
}
