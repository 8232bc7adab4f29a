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
final class FaultTimeline {
  /** Enough for more than a full day of faults. */
  static final int MAX_WINDOWS = 20_000;

  /** If all clients are idle for longer than this, the gap does not count as an outage. */
  private static final long IDLE_NANOS = 1_000_000_000;

  private static final Set<String> KINDS =
      Arrays.stream(FaultKind.values()).map(FaultKind::flag).collect(Collectors.toSet());

  /** One fault, from injection until reverted. Its outage is measured until the next fault. */
  static final class Window {
    final String name;
    final long beginNanos;
    long endNanos = Long.MAX_VALUE;
    long outageNanos;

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
  private long lastResponse = -IDLE_NANOS;
  private long outageStart;
  private long longestNanos;
  private long longestSince;

  void accept(RecordedLine line) {
    switch (line.type()) {
      case "invoke" -> {
        if (open == 0 && line.nanos() - lastResponse >= IDLE_NANOS) {
          outageStart = line.nanos();
        }
        open++;
      }
      case "ok" -> {
        onReturn(line.nanos());
        outageStart = line.nanos();
      }
      case "fail", "info" -> onReturn(line.nanos());
      case "fault" -> onFault(line);
      default -> {}
    }
  }

  private void onReturn(long nanos) {
    open--;
    lastResponse = nanos;
    if (nanos - outageStart > longestNanos) {
      longestNanos = nanos - outageStart;
      longestSince = outageStart;
    }
    if (!windows.isEmpty()) {
      var last = windows.getLast();
      long outage = nanos - Math.max(outageStart, last.beginNanos);
      last.outageNanos = Math.max(last.outageNanos, outage);
    }
  }

  /**
   * An entry whose first word is not a fault name (start, resume, heal and so on) reverts the
   * previous fault.
   */
  private void onFault(RecordedLine line) {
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

  long longestOutageNanos() {
    return longestNanos;
  }

  long longestOutageStart() {
    return longestSince;
  }
}
