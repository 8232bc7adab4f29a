package kontiki.kvstore.cli.bench;

import java.io.PrintStream;
import java.util.Locale;

/**
 * Shows the current round's progress on one redrawn line if standard error is a terminal, and
 * reports whether Ctrl-C was pressed. Used only by the command's thread.
 */
final class BenchProgress {
  private static final String ERASE = "\r\u001b[K";

  private final PrintStream err;
  private final boolean enabled;
  private final InterruptHandler interrupt;
  private String currentPhase = "";

  BenchProgress(PrintStream err, boolean enabled, InterruptHandler interrupt) {
    this.err = err;
    this.enabled = enabled;
    this.interrupt = interrupt;
  }

  boolean isInterrupted() {
    return interrupt.isRequested();
  }

  /** Starts a new phase. */
  void begin(String phase) {
    currentPhase = phase;
    write(phase);
  }

  void show(long operations, double seconds) {
    write(
        String.format(
            Locale.ROOT,
            "%s: %,d in %.1f s, %,.0f/s",
            currentPhase,
            operations,
            seconds,
            operations / seconds));
  }

  private void write(String line) {
    if (enabled) {
      err.print(ERASE + line);
      err.flush();
    }
  }

  /** Prints a warning that does not stop the benchmark. */
  void warn(String warning) {
    clear();
    err.println("warning: " + warning);
  }

  /** Clears the progress line. */
  void clear() {
    write("");
  }
}
