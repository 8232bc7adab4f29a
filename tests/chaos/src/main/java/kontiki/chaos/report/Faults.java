package kontiki.chaos.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.chaos.fault.FaultKind;

/**
 * The faults of a run with their start and end times, and the store's outages. An outage is a
 * period in which clients send requests and none is acknowledged.
 */
final class Faults {
  /** Enough for more than a full day of faults. */
  static final int MAX_WINDOWS = 20_000;

  /** If all clients are idle for longer than this, the gap does not count as an outage. */
  private static final long IDLE_NANOS = 1_000_000_000;

  private static final Set<String> KINDS =
      Arrays.stream(FaultKind.values()).map(FaultKind::flag).collect(Collectors.toSet());

  /**
   * One fault, from injection until it was reverted. Its outage is measured until the next fault.
   */
  static final class Window {
    final String name;
    final long beginNanos;
    long endNanos = Long.MAX_VALUE;
    long silenceNanos;

    private Window(RecordedLine line) {
      this.name = line.text("fault");
      this.beginNanos = line.nanos();
    }

    boolean overlaps(long fromNanos, long toNanos) {
      return beginNanos <= toNanos && endNanos >= fromNanos;
    }
  }

  private final List<Window> windows = new ArrayList<>();
  private long count;
  private long open;
  private long lastAnswer = -IDLE_NANOS;
  private long silentSince;
  private long longestNanos;
  private long longestSince;

  void accept(RecordedLine line) {
    switch (line.type()) {
      case "invoke" -> {
        if (open == 0 && line.nanos() - lastAnswer >= IDLE_NANOS) {
          silentSince = line.nanos();
        }
        open++;
      }
      case "ok" -> {
        ended(line.nanos());
        silentSince = line.nanos();
      }
      case "fail", "info" -> ended(line.nanos());
      case "fault" -> struck(line);
      default -> {}
    }
  }

  private void ended(long nanos) {
    open--;
    lastAnswer = nanos;
    if (nanos - silentSince > longestNanos) {
      longestNanos = nanos - silentSince;
      longestSince = silentSince;
    }
    if (!windows.isEmpty()) {
      var last = windows.getLast();
      long silence = nanos - Math.max(silentSince, last.beginNanos);
      last.silenceNanos = Math.max(last.silenceNanos, silence);
    }
  }

  /**
   * An entry whose first word is not a fault name (start, resume, heal and so on) reverts the
   * previous fault.
   */
  private void struck(RecordedLine line) {
    if (!windows.isEmpty() && windows.getLast().endNanos == Long.MAX_VALUE) {
      windows.getLast().endNanos = line.nanos();
    }
    if (KINDS.contains(line.text("fault").split(" ", 2)[0])) {
      count++;
      if (windows.size() < MAX_WINDOWS) {
        windows.add(new Window(line));
      }
    }
  }

  /** A fault that was never undone lasts until the end of the run. */
  void finish(long endNanos) {
    if (!windows.isEmpty()) {
      windows.getLast().endNanos = Math.min(windows.getLast().endNanos, endNanos);
    }
  }

  long count() {
    return count;
  }

  /** Returns the first {@value #MAX_WINDOWS} faults in order. */
  List<Window> windows() {
    return windows;
  }

  long longestSilenceNanos() {
    return longestNanos;
  }

  long longestSilenceSince() {
    return longestSince;
  }
}
