package kontiki.node.setup.bootstrap.start;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/** Prints each completed step with the time elapsed since the command started. Thread-safe. */
public final class StepPrinter {

  private final PrintWriter out;

  public StepPrinter(PrintWriter out) {
    this.out = out;
  }

  /** Prints a line for a completed step. */
  public synchronized void step(String message) {
    out.println(String.format(Locale.ROOT, "%6.1f s  %s", seconds(), message));
    out.flush();
  }

  /** Uses the JVM's uptime, because the process start time from /proc is up to a second off. */
  public double seconds() {
    return ManagementFactory.getRuntimeMXBean().getUptime() / 1000.0;
  }
}
