package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the host's busybox in a pod's network namespace, without entering its other namespaces. */
final class PodShell {
  /** The exit code of {@code timeout} when it had to kill the program. */
  private static final int TOO_LATE = 124;

  private PodShell() {}

  /** The exit code and output of a program. */
  record Said(int exitCode, String text) {
    boolean isTooLate() {
      return exitCode == TOO_LATE;
    }
  }

  /**
   * Runs a program and waits for it to exit.
   *
   * @param inside any process of the pod
   * @param seconds the timeout
   */
  static Said run(PodProcesses.Identity inside, int seconds, String... program)
      throws InterruptedException {
    var command =
        new ArrayList<>(
            List.of(
                "timeout",
                Integer.toString(seconds),
                "nsenter",
                "--net=/proc/" + inside.pid() + "/ns/net",
                "busybox"));
    command.addAll(List.of(program));
    try {
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String text =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (!process.waitFor(1, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return new Said(TOO_LATE, text);
      }
      return new Said(process.exitValue(), text);
    } catch (IOException e) {
      throw new IllegalStateException("cannot start " + command.getFirst(), e);
    }
  }
}
