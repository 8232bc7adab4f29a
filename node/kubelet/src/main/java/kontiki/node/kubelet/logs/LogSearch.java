package kontiki.node.kubelet.logs;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * One search of the node's logs. It always scans the log that is furthest behind in time, so a file
 * is opened only when the merge reaches it, and memory use does not depend on the number or size of
 * the files. Used by one thread.
 */
final class LogSearch implements AutoCloseable {
  /** The bytes that one pass over all open logs reads. */
  private static final int ROUND_BYTES = 256 * 1024;

  private static final int MIN_BLOCK_BYTES = 1024;
  private static final int MAX_BLOCK_BYTES = 128 * 1024;

  /** If more logs than this overlap in time, their files are closed after each block. */
  private static final int MAX_OPEN_FILES = 512;

  private static final int FOLLOW_MEMORY_DIVISOR = 4;

  /** A tail is searched backwards in periods, each this many times as long as the last. */
  private static final int TAIL_PERIOD_FACTOR = 16;

  /** How far the runtime may write the lines of stdout and stderr out of order. */
  private static final Duration DISORDER = Duration.ofMillis(10);

  private final ContainerLogStore store;
  private final NodeLogRequest request;
  private final LogQuery query;
  private final SearchResponse response;

  private final Instant until;
  private final InstantSource clock;
  private final SearchState state;
  private final Map<String, LogScanner> scanners = new LinkedHashMap<>();
  private TimeRange times;
  private int roundBytes = ROUND_BYTES;

  private interface RecordSink {
    void accept(LogRecord record) throws IOException;
  }

  LogSearch(
      ContainerLogStore store,
      NodeLogRequest request,
      SearchResponse response,
      SearchState state,
      InstantSource clock) {
    this.store = store;
    this.request = request;
    this.query = request.query();
    this.response = response;

    this.clock = clock;
    this.state = state;
    this.until = query.until().minusNanos(1);
    this.times = new TimeRange(query.since(), until);
  }

  /** Returns whether the request covers a log. */
  static boolean selects(NodeLogRequest request, ContainerLog log) {
    PodLogMetadata pod = log.pod();
    var controller =
        pod.owners().isEmpty() ? new PodLogMetadata.Owner("", "") : pod.owners().getFirst();
    return request.scope().includes(pod.namespace(), pod.namespaceUid())
        && request.query().selectsContainer(log.container())
        && request
            .query()
            .selectsPod(pod.name(), pod.labels()::get, controller.kind(), controller.name());
  }

  /** Sends the matches that were written until now. */
  void sendHistory() throws IOException, InterruptedException {
    if (query.tailLines() < 0) {
      merge(response::send, true);
    } else if (query.follow()) {
      Instant now = clock.instant();
      // Lines with an earlier time may still be on their way to the file.
      Thread.sleep(DISORDER);
      sendTail(min(now, until));
      restart(new TimeRange(max(now.plusNanos(1), query.since()), until));
    } else {
      sendTail(until);
    }
    sendWarnings();
  }

  /** Lowers the memory limits for following, which many more searches may do at the same time. */
  void reduceMemory() {
    state.memory.shrink();
    roundBytes = ROUND_BYTES / FOLLOW_MEMORY_DIVISOR;
  }

  /**
   * Sends the matches since the last call, including those of new containers. Returns false once
   * the time range has passed.
   */
  boolean sendNew() throws IOException, InterruptedException {
    Instant now = clock.instant();
    merge(response::send, true);
    sendWarnings();
    Instant sent = now;
    for (LogScanner scanner : scanners.values()) {
      scanner.advanceTo(now);
      sent = scanner.earliestPending(sent);
    }
    drain(Instant.MAX, response::send);
    response.sendProgress(sent);
    return !sent.minus(DISORDER).isAfter(until);
  }

  private void sendTail(Instant end) throws IOException, InterruptedException {
    TailBuffer tail = new TailBuffer(query.tailLines(), state.memory.tail);
    Instant newest = min(end, clock.instant());
    Instant last = end;
    for (Duration length = Duration.ofSeconds(TAIL_PERIOD_FACTOR);
        !tail.isFull() && !last.isBefore(max(query.since(), Instant.EPOCH));
        length = length.multipliedBy(TAIL_PERIOD_FACTOR)) {
      Instant first = max(query.since(), newest.minus(length));
      restart(new TimeRange(first, last));
      merge(tail::add, false);
      finishScanners(tail::add);
      tail.endPeriod();
      last = first.minusNanos(1);
    }
    for (LogRecord record : tail.records()) {
      response.send(record);
    }
    if (tail.isTruncated()) {
      response.send(
          new LogItem.Warning(
              LogItem.Reason.Truncated,
              "",
              "only the last %d lines fit into %d MiB; select a time range instead of a tail"
                  .formatted(tail.records().size(), state.memory.tail.growTo(0) >> 20)));
    }
  }

  private void restart(TimeRange range) {
    close();
    scanners.clear();
    times = range;
  }

  private void finishScanners(RecordSink sink) throws IOException {
    scanners.values().forEach(LogScanner::finish);
    drain(Instant.MAX, sink);
  }

  /**
   * Scans all logs to their current ends, and passes on the matches in the order of their times.
   */
  private void merge(RecordSink sink, boolean isStreamed) throws IOException, InterruptedException {
    Queue<LogScanner> behind = new PriorityQueue<>(Comparator.comparing(LogScanner::earliest));
    Set<LogScanner> started = new HashSet<>();
    for (LogScanner scanner : updateScanners()) {
      if (scanner.begin(isStreamed && query.follow())) {
        behind.add(scanner);
        if (scanner.earliest().equals(Instant.EPOCH) || scanner.hasStarted()) {
          started.add(scanner);
        }
      }
      response.checkpoint(Instant.EPOCH);
    }
    while (!behind.isEmpty()) {
      LogScanner scanner = behind.remove();
      Instant reached = scanner.earliest().minus(DISORDER);
      drain(reached, sink);
      response.checkpoint(isStreamed ? reached : Instant.EPOCH);
      started.add(scanner);
      if (scanBlock(scanner, started.size())) {
        behind.add(scanner);
      } else {
        started.remove(scanner);
      }
    }
    drain(Instant.MAX, sink);
  }

  private boolean scanBlock(LogScanner scanner, int openLogs)
      throws IOException, InterruptedException {
    boolean tooMany = openLogs > MAX_OPEN_FILES && !scanner.hasOpenFile();
    int bytes =
        tooMany
            ? MAX_BLOCK_BYTES
            : Math.clamp(roundBytes / openLogs, MIN_BLOCK_BYTES, MAX_BLOCK_BYTES);
    boolean more;
    state.cpu.acquire();
    try {
      more = scanner.scan(bytes);
    } finally {
      state.cpu.release();
    }
    if (!more && !query.follow()) {
      scanner.finish();
    } else if (!more || tooMany) {
      scanner.closeFile();
    }
    return more;
  }

  private void drain(Instant upTo, RecordSink sink) throws IOException {
    for (LogRecord record = state.takeUpTo(upTo); record != null; record = state.takeUpTo(upTo)) {
      sink.accept(record);
    }
  }

  /** Adds scanners for new logs, and removes those of logs that no longer exist. */
  private Collection<LogScanner> updateScanners() {
    Map<String, LogScanner> gone = new HashMap<>(scanners);
    for (ContainerLog log : store.list()) {
      if (request.scope().includes(log.pod().namespace(), log.pod().namespaceUid())
          && gone.remove(log.id()) == null
          && selects(request, log)) {
        ContainerLogFiles files = store.files(log);
        if (files != null) {
          scanners.put(log.id(), new LogScanner(state, log, files, times));
        }
      }
    }
    gone.values().forEach(LogScanner::finish);
    scanners.keySet().removeAll(gone.keySet());
    return scanners.values();
  }

  private void sendWarnings() throws IOException {
    warn(state.malformedLines, "lines are not in the CRI log format and were skipped");
    warn(state.truncatedLines, "lines are too long, and only their beginnings were searched");
    warn(state.unreadableFiles, "log files are damaged, or were deleted during the search");
    state.malformedLines = 0;
    state.truncatedLines = 0;
    state.unreadableFiles = 0;
  }

  private void warn(long count, String text) throws IOException {
    if (count > 0) {
      response.send(new LogItem.Warning(LogItem.Reason.LinesSkipped, "", count + " " + text));
    }
  }

  @Override
  public void close() {
    scanners.values().forEach(LogScanner::closeFile);
  }
}
