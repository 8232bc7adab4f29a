package kontiki.node.kubelet.logs;

import java.util.ArrayDeque;
import java.util.Deque;
import kontiki.orchestrator.logs.LogRecord;

/** Keeps the newest matches of periods that are searched from the last to the first. */
final class TailBuffer {
  private final Deque<LogRecord> period = new ArrayDeque<>();
  private final Deque<LogRecord> tail = new ArrayDeque<>();
  private long periodBytes;
  private int missingLines;
  private final SearchMemory.Buffer memory;
  private long tailBytes;
  private boolean truncated;

  TailBuffer(int lines, SearchMemory.Buffer memory) {
    this.missingLines = lines;
    this.memory = memory;
  }

  /** Adds the next match of the current period. */
  void add(LogRecord record) {
    period.addLast(record);
    periodBytes += record.heapBytes();
    while (period.size() > missingLines
        || tailBytes + periodBytes > memory.growTo(tailBytes + periodBytes)) {
      truncated |= period.size() <= missingLines;
      periodBytes -= period.removeFirst().heapBytes();
    }
  }

  /** Ends the current period, and puts its matches before those of later periods. */
  void endPeriod() {
    missingLines -= period.size();
    tailBytes += periodBytes;
    periodBytes = 0;
    while (!period.isEmpty()) {
      tail.addFirst(period.removeLast());
    }
  }

  /** Returns the matches of the periods that have ended, oldest first. */
  Deque<LogRecord> records() {
    return tail;
  }

  boolean isFull() {
    return missingLines == 0 || truncated;
  }

  boolean isTruncated() {
    return missingLines > 0 && truncated;
  }
}
