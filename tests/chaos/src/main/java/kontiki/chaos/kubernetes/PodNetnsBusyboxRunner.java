package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the host's busybox in a pod's network namespace, without entering its other namespaces. */
final class PodNetnsBusyboxRunner {
  /** The exit code of {@code timeout} when it had to kill the program. */
  private static final int TIMEOUT_EXIT_CODE = 124;

  private PodNetnsBusyboxRunner() {}

  /** The exit code and output of a program. */
  record Result(int exitCode, String output) {
    boolean timedOut() {
      return exitCode == TIMEOUT_EXIT_CODE;
    }
  }

  /** Runs a program and waits up to {@code seconds} for it. Any process of the pod will do. */
  static Result run(ChaosPodProcessTracker.ProcessId podProcess, int seconds, String... program)
      throws InterruptedException {
    var command =
        new ArrayList<>(
            List.of(
                "timeout",
                Integer.toString(seconds),
                "nsenter",
                "--net=/proc/" + podProcess.pid() + "/ns/net",
                "busybox"));
    command.addAll(List.of(program));
    try {
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (!process.waitFor(1, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return new Result(TIMEOUT_EXIT_CODE, output);
      }
      return new Result(process.exitValue(), output);
    } catch (IOException e) {
      throw new IllegalStateException("cannot start " + command.getFirst(), e);
    }
  }
}
