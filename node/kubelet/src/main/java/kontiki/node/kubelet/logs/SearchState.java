package kontiki.node.kubelet.logs;

import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;
import org.jspecify.annotations.Nullable;

/** What the scanners of one search share: its query, its memory and its counts. Not thread-safe. */
final class SearchState {
  /** The heap for matches that wait to be sorted. Beyond it, the oldest are sent at once. */
  private static final long MAX_MATCH_BYTES = 4 << 20;

  /** The heap for lines and stack traces that are being joined. Beyond it, they are cut. */
  private static final long MAX_JOINING_BYTES = 2 << 20;

  private record Match(LogRecord record, long sequence) {}

  final LogQuery query;
  final CriLineParser line = new CriLineParser();
  final byte[] buffer = new byte[LogRecord.MAX_MESSAGE_BYTES + 1024];

  long malformedLines;
  long truncatedLines;
  long unreadableFiles;

  private final Queue<Match> matches =
      new PriorityQueue<>(
          Comparator.comparing((Match match) -> match.record().time())
              .thenComparingLong(Match::sequence));
  private int share = 1;
  private long matchBytes;
  private long sequence;
  private long joiningBytes;

  SearchState(LogQuery query) {
    this.query = query;
  }

  /** Divides the memory limits by this number. */
  void divideLimits(int divisor) {
    share = divisor;
  }

  void add(LogRecord record) {
    matches.add(new Match(record, sequence++));
    matchBytes += record.heapBytes();
  }

  /** Removes the oldest match if it is not after the time or if too many wait. */
  @Nullable LogRecord takeUpTo(Instant time) {
    Match oldest = matches.peek();
    if (oldest == null
        || (oldest.record().time().isAfter(time) && matchBytes <= MAX_MATCH_BYTES / share)) {
      return null;
    }
    matchBytes -= matches.remove().record().heapBytes();
    return oldest.record();
  }

  /** Reserves up to this many bytes for joining lines, and returns how many it got. */
  int reserve(int bytes) {
    int granted = Math.clamp(MAX_JOINING_BYTES / share - joiningBytes, 0, bytes);
    joiningBytes += granted;
    return granted;
  }

  void release(int bytes) {
    joiningBytes -= bytes;
  }
}
