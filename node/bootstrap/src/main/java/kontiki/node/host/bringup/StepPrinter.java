package kontiki.node.host.bringup;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Prints each completed step with the time elapsed since the command started. Thread-safe. */
public final class StepPrinter {

  private final PrintWriter out;
  private final Instant start;

  public StepPrinter(PrintWriter out) {
    this.out = out;
    this.start = ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
  }

  /** Prints a line for a completed step. */
  public synchronized void step(String message) {
    out.println(String.format(Locale.ROOT, "%6.1f s  %s", seconds(), message));
    out.flush();
  }

  public double seconds() {
    return Duration.between(start, Instant.now()).toMillis() / 1000.0;
  }
}
