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
  private record Match(LogRecord record, long sequence) {}

  final LogQuery query;
  final SearchMemory memory;
  final SearchCpuPermit cpu;
  final CriLineParser line = new CriLineParser();
  final byte[] buffer = new byte[LogRecord.MAX_MESSAGE_BYTES + 1024];

  long malformedLines;
  long truncatedLines;
  long unreadableFiles;

  private final Queue<Match> matches =
      new PriorityQueue<>(
          Comparator.comparing((Match match) -> match.record().time())
              .thenComparingLong(Match::sequence));

  private long matchBytes;
  private long sequence;
  private long joiningBytes;

  SearchState(LogQuery query, SearchMemory memory, SearchCpuPermit cpu) {
    this.query = query;
    this.memory = memory;
    this.cpu = cpu;
  }

  void add(LogRecord record) {
    matches.add(new Match(record, sequence++));
    matchBytes += record.heapBytes();
  }

  /** Removes the oldest match if it is not after the time or if too many wait. */
  @Nullable LogRecord takeUpTo(Instant time) {
    Match oldest = matches.peek();
    if (oldest == null
        || (oldest.record().time().isAfter(time)
            && matchBytes <= memory.matches.growTo(matchBytes))) {
      return null;
    }
    matchBytes -= matches.remove().record().heapBytes();
    return oldest.record();
  }

  /** Reserves up to this many bytes for joining lines, and returns how many it got. */
  int reserve(int bytes) {
    int granted = Math.clamp(memory.joining.growTo(joiningBytes + bytes) - joiningBytes, 0, bytes);
    joiningBytes += granted;
    return granted;
  }

  void release(int bytes) {
    joiningBytes -= bytes;
  }
}
