package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.process.CommandRunner;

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
      var builder = new ProcessBuilder(command).redirectErrorStream(true);
      var result = CommandRunner.tryRun(builder, "", CommandRunner.TIMEOUT.plusSeconds(seconds));
      return new Result(result.exitCode(), result.output().strip());
    } catch (CommandRunner.TimedOutException e) {
      return new Result(TIMEOUT_EXIT_CODE, "");
    } catch (InterruptedIOException e) {
      throw new InterruptedException(e.getMessage());
    } catch (IOException e) {
      throw new IllegalStateException("cannot start " + command.getFirst(), e);
    }
  }
}
