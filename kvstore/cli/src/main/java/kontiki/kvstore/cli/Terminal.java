package kontiki.kvstore.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether output goes to a terminal. */
public final class Terminal {
  private Terminal() {}

  /**
   * Returns whether standard error is a terminal. Java's console covers only standard input and
   * output.
   */
  public static boolean hasErrors() {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
