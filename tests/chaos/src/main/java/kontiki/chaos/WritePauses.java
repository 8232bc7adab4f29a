package kontiki.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.fault.FaultKind;

/**
 * Measures the longest pause in acknowledged writes from each fault until the next, and checks
 * those of the faults that leave a healthy majority. Thread-safe.
 */
final class WritePauses {
  private static final String CHECKER = "pauses";

  private static final class Window {
    final FaultKind kind;
    final String fault;
    long longestNanos;
    long longestSince;

    Window(FaultKind kind, String fault) {
      this.kind = kind;
      this.fault = fault;
    }

    @Override
    public String toString() {
      return "%.2f s from %.1f s, after %s"
          .formatted(longestNanos / 1e9, longestSince / 1e9, fault);
    }
  }

  private final LongSupplier clock;
  private final List<Window> windows = new ArrayList<>();
  private long since;
  private long writes;

  /**
   * @param clock the nanoseconds since the start of the run
   */
  WritePauses(LongSupplier clock) {
    this.clock = clock;
  }

  /** Takes a recorded step. One that does not start with a fault's name belongs to the last one. */
  synchronized void onStep(String step) {
    String word = step.split(" ", 2)[0];
    for (FaultKind kind : FaultKind.values()) {
      if (kind.flag().equals(word)) {
        endPause();
        windows.add(new Window(kind, step));
      }
    }
  }

  synchronized void onWrite() {
    writes++;
    endPause();
  }

  /** Call this when the writes stop. */
  synchronized void endPause() {
    long now = clock.getAsLong();
    if (!windows.isEmpty() && now - since > windows.getLast().longestNanos) {
      windows.getLast().longestNanos = now - since;
      windows.getLast().longestSince = since;
    }
    since = now;
  }

  /** Returns one line for each kind of injected fault. */
  synchronized List<String> lines() {
    var lines = new ArrayList<String>();
    for (FaultKind kind : FaultKind.values()) {
      var pauses =
          windows.stream()
              .filter(window -> window.kind == kind)
              .mapToLong(window -> window.longestNanos)
              .summaryStatistics();
      if (pauses.getCount() > 0) {
        lines.add(
            "after %-19s x%-3d longest pause in writes: worst %.2f s, mean %.2f s%s"
                .formatted(
                    kind.flag(),
                    pauses.getCount(),
                    pauses.getMax() / 1e9,
                    pauses.getAverage() / 1e9,
                    kind.leavesHealthyMajority() ? "" : " (not checked)"));
      }
    }
    return lines;
  }

  synchronized CheckerVerdict check(Duration limit) {
    List<Window> checked =
        windows.stream()
            .filter(window -> window.kind.leavesHealthyMajority())
            .sorted(Comparator.comparingLong(window -> -window.longestNanos))
            .toList();
    if (checked.isEmpty()) {
      return new CheckerVerdict.Undecided(CHECKER, "no fault left a healthy majority");
    }
    List<String> tooLong =
        checked.stream()
            .filter(window -> window.longestNanos > limit.toNanos())
            .map(Window::toString)
            .toList();
    String summary =
        "%d of %d faults paused writes for more than %d ms (%d writes); longest: %s"
            .formatted(
                tooLong.size(), checked.size(), limit.toMillis(), writes, checked.getFirst());
    return tooLong.isEmpty()
        ? new CheckerVerdict.Valid(CHECKER, summary)
        : new CheckerVerdict.Invalid(CHECKER, summary, tooLong);
  }
}
