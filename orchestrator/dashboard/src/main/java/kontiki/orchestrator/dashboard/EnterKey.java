package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Waits for the Enter key on standard input. It polls, because a background job that reads from its
 * terminal is stopped by SIGTTIN, and a job can be moved to the background during a blocking read.
 */
final class EnterKey {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_READ_BYTES = 4096;

  /** Positions in /proc/PID/stat, counted from the field after the command name. */
  private static final int PROCESS_GROUP = 2;

  private static final int FOREGROUND_GROUP = 5;

  private EnterKey() {}

  /** Never returns if standard input is at its end or cannot be read. */
  static void await() throws InterruptedException {
    do {
      Thread.sleep(POLL_INTERVAL);
    } while (!wasPressed());
  }

  private static boolean wasPressed() {
    try {
      int available = Math.min(System.in.available(), MAX_READ_BYTES);
      return available > 0
          && !isBackgroundJob()
          && new String(System.in.readNBytes(available), StandardCharsets.ISO_8859_1)
              .contains("\n");
    } catch (IOException unreadable) {
      // As under nohup, or after the terminal was closed. The dashboard works without input.
      return false;
    }
  }

  private static boolean isBackgroundJob() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    String input = Files.readSymbolicLink(Path.of("/proc/self/fd/0")).toString();
    return input.startsWith("/dev/")
        && !fields[FOREGROUND_GROUP].equals("-1")
        && !fields[FOREGROUND_GROUP].equals(fields[PROCESS_GROUP]);
  }
}
