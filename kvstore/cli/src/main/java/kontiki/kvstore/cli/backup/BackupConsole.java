package kontiki.kvstore.cli.backup;

import java.io.PrintStream;
import kontiki.pki.ca.TerminalWriter;

/**
 * Prints the backup's messages. Warnings are always printed; progress is shown only on a terminal,
 * on one line that is redrawn. Not thread-safe.
 */
final class BackupConsole {
  private static final long REDRAW_INTERVAL_NANOS = 500_000_000;

  private final PrintStream out;
  private final boolean terminal;
  private long lastDrawNanos = System.nanoTime() - REDRAW_INTERVAL_NANOS;
  private boolean progressVisible;

  BackupConsole(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  void warn(String text) {
    clear();
    out.println("backup: " + TerminalWriter.escape(text));
  }

  /** Prints an informational message, only on a terminal. */
  void info(String text) {
    if (terminal) {
      clear();
      out.println(text);
    }
  }

  void progress(String text) {
    if (terminal && System.nanoTime() - lastDrawNanos >= REDRAW_INTERVAL_NANOS) {
      lastDrawNanos = System.nanoTime();
      out.print("\r\033[K" + text);
      out.flush();
      progressVisible = true;
    }
  }

  void clear() {
    if (progressVisible) {
      out.print("\r\033[K");
      progressVisible = false;
    }
  }
}
