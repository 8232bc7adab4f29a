package kontiki.kvstore.cli.output;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether output goes to a terminal. */
public final class TerminalDetector {
  private TerminalDetector() {}

  /** Java's console covers only standard input and output, not standard error. */
  public static boolean isStderrTerminal() {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
