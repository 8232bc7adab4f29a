package kontiki.node.setup.host.system;

import java.io.PrintWriter;
import java.time.Duration;
import kontiki.base.text.Units;
import kontiki.pki.ca.TerminalWriter;

/**
 * Shows the progress of one step at a time: a bar that is redrawn on a terminal, and otherwise a
 * line at the start of each step and every few seconds. Not thread-safe.
 */
public final class ProgressBar implements AutoCloseable {
  private static final int WIDTH = 24;
  private static final int MAX_STEP_LENGTH = 26;
  private static final Duration REDRAW_INTERVAL = Duration.ofMillis(100);
  private static final Duration LINE_INTERVAL = Duration.ofSeconds(5);
  private static final String ERASE_LINE = "\r\033[K";

  private final PrintWriter out;
  private final boolean isTerminal;
  private String step = "";
  private long totalBytes;
  private long doneBytes;
  private long shownAtNanos;

  public ProgressBar(PrintWriter out, boolean isTerminal) {
    this.out = TerminalWriter.raw(out);
    this.isTerminal = isTerminal;
  }

  /**
   * Starts a step.
   *
   * @param bytes the total to process; 0 if unknown
   */
  public void begin(String name, long bytes) {
    step = TerminalWriter.escape(name);
    totalBytes = bytes;
    doneBytes = 0;
    show();
  }

  public void advance(long bytes) {
    doneBytes += bytes;
    if (System.nanoTime() - shownAtNanos
        > (isTerminal ? REDRAW_INTERVAL : LINE_INTERVAL).toNanos()) {
      show();
    }
  }

  private void show() {
    shownAtNanos = System.nanoTime();
    String amount = doneBytes == 0 ? "" : Units.formatSize(doneBytes);
    if (totalBytes > 0) {
      int filled = (int) Math.min(WIDTH, doneBytes * WIDTH / totalBytes);
      String bar = "[" + "#".repeat(filled) + "-".repeat(WIDTH - filled) + "] ";
      String done = doneBytes == 0 && !isTerminal ? "" : Units.formatSize(doneBytes) + " of ";
      amount = (isTerminal ? bar : "") + done + Units.formatSize(totalBytes);
    }
    if (isTerminal) {
      // A line that wraps cannot be redrawn.
      String name = step.substring(0, Math.min(step.length(), MAX_STEP_LENGTH));
      out.print(ERASE_LINE + name + " " + amount);
    } else {
      out.println(amount.isEmpty() ? step : step + ": " + amount);
    }
    out.flush();
  }

  /** Erases the bar. */
  @Override
  public void close() {
    if (isTerminal) {
      out.print(ERASE_LINE);
      out.flush();
    }
  }
}
