package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.logs.LogMatcher;
import kontiki.orchestrator.logs.LogOrigin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches one container log, a block at a time. It looks for the query's literal in the raw block,
 * and parses every line only where lines must be joined. Not thread-safe.
 */
final class LogScanner {
  /** How far outside the time range lines are read, since they may be joined with ones inside. */
  private static final Duration MARGIN = LineJoiner.MAX_TRACE_DURATION.multipliedBy(2);

  private static final LogMatcher PARTIAL_LINES =
      LogMatcher.of("stdout P|stderr P", false, false, List.of());
  private static final Logger LOG = LoggerFactory.getLogger(LogScanner.class);

  private final SearchState search;
  private final ContainerLogFiles files;
  private final TimeRange times;
  private final LineJoiner stdout;
  private final LineJoiner stderr;
  private @Nullable SegmentReader reader;
  private LogPosition end = LogPosition.START;
  private Instant scannedTo = Instant.EPOCH;
  private boolean finished;

  LogScanner(SearchState search, ContainerLog log, ContainerLogFiles files, TimeRange times) {
    this.search = search;
    this.files = files;
    this.times = times;
    PodLogMetadata pod = log.pod();
    LogOrigin origin =
        new LogOrigin(
            pod.namespace(),
            pod.namespaceUid(),
            pod.name(),
            pod.uid(),
            log.container(),
            log.restartCount(),
            "");
    stdout = new LineJoiner(search, origin, "stdout", times);
    stderr = new LineJoiner(search, origin, "stderr", times);
  }

  /** Prepares to scan what has been written until now, and returns whether there is anything. */
  boolean begin(boolean follows) {
    try {
      if (reader == null && !finished) {
        Instant since =
            times.first().isAfter(Instant.EPOCH) ? times.first().minus(MARGIN) : Instant.EPOCH;
        LogStartFinder.Start start = LogStartFinder.find(files, since);
        reader = new SegmentReader(files, start.position(), follows);
        scannedTo = start.earliest();
        finished = isPastRange();
      }
    } catch (IOException unreadable) {
      fail(unreadable);
    }
    boolean complete = files.isComplete();
    end = files.end();
    boolean hasData = !finished && reader != null && files.hasDataAfter(reader.position());
    if (complete && !hasData) {
      finish();
    }
    return hasData;
  }

  /** Returns a time that no later match is expected to precede; the epoch if it is unknown. */
  Instant earliest() {
    return earliestPending(scannedTo);
  }

  /** Returns the time of the oldest stack trace that is being joined, if it is before this one. */
  Instant earliestPending(Instant time) {
    return stdout.earliest(stderr.earliest(time));
  }

  boolean hasStarted() {
    return reader != null && reader.position().offset() > 0;
  }

  boolean hasOpenFile() {
    return reader != null && reader.isOpen();
  }

  /** Scans about this many bytes, and returns whether more remains of what {@link #begin} saw. */
  boolean scan(int bytes) {
    try {
      return reader != null && scan(reader, bytes);
    } catch (IOException unreadable) {
      fail(unreadable);
      return false;
    }
  }

  private boolean scan(SegmentReader from, int bytes) throws IOException {
    switch (from.read(search.buffer, bytes)) {
      case LogReader.Lines lines -> scanBlock(search.buffer, lines.length(), lines.truncated());
      case LogReader.Removed removed -> {
        search.unreadableFiles += removed.segments();
        stdout.finish();
        stderr.finish();
      }
      case LogReader.End(boolean complete) -> {
        if (complete) {
          finish();
        }
        return false;
      }
    }
    if (isPastRange()) {
      stop();
      return false;
    }
    return files.isComplete() || from.position().isBefore(end);
  }

  private boolean isPastRange() {
    return scannedTo.minus(MARGIN).isAfter(times.last());
  }

  private void scanBlock(byte[] block, int length, boolean truncated) {
    boolean everyLine =
        search.query.joinStackTraces()
            || truncated
            || stdout.hasPartialLine()
            || stderr.hasPartialLine()
            || PARTIAL_LINES.nextCandidate(block, 0, length) >= 0;
    LogMatcher matcher = search.query.matcher();
    CriLineParser line = search.line;
    int at = 0;
    while (at < length) {
      int candidate = everyLine ? at : matcher.nextCandidate(block, at, length);
      if (candidate < 0) {
        break;
      }
      int lineEnd = CriLineParser.lineEnd(block, candidate, length);
      if (line.parse(block, CriLineParser.lineStart(block, at, candidate), lineEnd)) {
        (line.isStderr() ? stderr : stdout).add(block, lineEnd, truncated);
      } else {
        search.malformedLines++;
      }
      at = lineEnd + 1;
    }
    if (line.parse(block, CriLineParser.lineStart(block, 0, length - 1), length - 1)) {
      scannedTo = line.time();
      advanceTo(scannedTo);
    }
  }

  /** Matches the stack traces that a line of this time can no longer continue. */
  void advanceTo(Instant time) {
    stdout.advanceTo(time);
    stderr.advanceTo(time);
  }

  /** Matches what is still being joined, as the end of the log. */
  void finish() {
    stdout.finish();
    stderr.finish();
    stop();
  }

  private void stop() {
    stdout.stop();
    stderr.stop();
    finished = true;
    closeFile();
  }

  private void fail(IOException failure) {
    LOG.debug("path={} event=log-not-searched error={}", files.logFile(), failure.toString());
    search.unreadableFiles++;
    finish();
  }

  /** Closes the file. A later scan opens it again. */
  void closeFile() {
    try {
      if (reader != null) {
        reader.close();
      }
    } catch (IOException failure) {
      LOG.debug("path={} event=log-not-closed error={}", files.logFile(), failure.toString());
    }
  }
}
