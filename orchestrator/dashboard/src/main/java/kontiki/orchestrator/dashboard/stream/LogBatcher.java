package kontiki.orchestrator.dashboard.stream;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import kontiki.orchestrator.cli.stream.LogSink;
import kontiki.orchestrator.logs.LogRecord;

/**
 * Collects log lines until the next batch is sent, and limits their rate with a token bucket whose
 * unit is a character. In a flood, each batch keeps its newest lines. Thread-safe.
 */
final class LogBatcher implements LogSink {
  static final int MAX_LINE_CHARS = 8192;

  /** Counted for each line in addition to its text. */
  static final int LINE_OVERHEAD_CHARS = 200;

  /** Enough for the first batches, which hold the requested tail. */
  static final int BURST_CHARS = 4_000_000;

  static final int CHARS_PER_BATCH = 100_000;
  static final int BATCHES_PER_DROP_WARNING = 20;
  private static final int MAX_WARNINGS_PER_BATCH = 20;

  /** LogLine of api.d.ts. */
  record Line(Instant time, String pod, String container, String text) {
    int cost() {
      return LINE_OVERHEAD_CHARS + text.length();
    }
  }

  record Batch(List<Line> lines, List<String> warnings) {}

  private final Deque<Line> lines = new ArrayDeque<>();
  private final List<String> warnings = new ArrayList<>();
  private int availableChars = BURST_CHARS;
  private long dropped;
  private long batches;
  private long nextDropWarning;
  private boolean hasPrinted;

  @Override
  public synchronized void print(LogRecord entry) {
    hasPrinted = true;
    lines.add(
        new Line(
            entry.time(), entry.origin().pod(), entry.origin().container(), cut(entry.message())));
    availableChars -= lines.getLast().cost();
    while (availableChars < 0) {
      availableChars += lines.removeFirst().cost();
      dropped++;
    }
  }

  private static String cut(String text) {
    if (text.length() <= MAX_LINE_CHARS) {
      return text;
    }
    boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_LINE_CHARS));
    return text.substring(0, splitsPair ? MAX_LINE_CHARS - 1 : MAX_LINE_CHARS) + " [truncated]";
  }

  @Override
  public synchronized void warn(String message) {
    if (warnings.size() < MAX_WARNINGS_PER_BATCH) {
      warnings.add(message);
    }
  }

  /** Does nothing, because batches are sent at a fixed interval. */
  @Override
  public void flush() {}

  @Override
  public synchronized boolean hasPrinted() {
    return hasPrinted;
  }

  /**
   * Removes and returns what was collected.
   *
   * @param last whether no batch follows, so that dropped lines must be reported now
   */
  synchronized Batch nextBatch(boolean last) {
    if (dropped > 0 && (last || batches >= nextDropWarning)) {
      warnings.add(
          dropped
              + " lines were dropped because they arrived too fast: search, or select one"
              + " container, to see fewer");
      dropped = 0;
      nextDropWarning = batches + BATCHES_PER_DROP_WARNING;
    }
    Batch batch = new Batch(List.copyOf(lines), List.copyOf(warnings));
    lines.clear();
    warnings.clear();
    batches++;
    availableChars = Math.min(BURST_CHARS, availableChars + CHARS_PER_BATCH);
    return batch;
  }
}
