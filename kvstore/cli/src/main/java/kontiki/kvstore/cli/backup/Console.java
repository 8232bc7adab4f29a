package kontiki.kvstore.cli.backup;

import java.io.PrintStream;
import kontiki.pki.ca.TerminalWriter;

/**
 * Prints the backup's messages. Warnings are always printed; progress is shown only on a terminal,
 * on one line that is redrawn. Not thread-safe.
 */
final class Console {
  private static final long EVERY_NANOS = 500_000_000;

  private final PrintStream out;
  private final boolean terminal;
  private long shown = System.nanoTime() - EVERY_NANOS;
  private boolean line;

  Console(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  void problem(String text) {
    clear();
    out.println("backup: " + TerminalWriter.escape(text));
  }

  /** Prints an informational message, only on a terminal. */
  void news(String text) {
    if (terminal) {
      clear();
      out.println(text);
    }
  }

  void progress(String text) {
    if (terminal && System.nanoTime() - shown >= EVERY_NANOS) {
      shown = System.nanoTime();
      out.print("\r\033[K" + text);
      out.flush();
      line = true;
    }
  }

  void clear() {
    if (line) {
      out.print("\r\033[K");
      line = false;
    }
  }
}
