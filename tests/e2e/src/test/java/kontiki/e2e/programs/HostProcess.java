package kontiki.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;

/**
 * A program that runs on a host in the background, at most until the host is powered off. It can be
 * signalled, and its exit code is recorded.
 */
public final class HostProcess {
  /** An outer shell waits for the program. The inner one records its PID, and then becomes it. */
  private static final String RUN =
      """
      sh -c 'echo $$ >"$0.pid"; exec "$@"' "$0" "$@" </dev/null >"$0.log" 2>&1
      echo $? >"$0.exit"
      """;

  private final Host host;
  private final String files;
  private final String pid;

  /** Starts the program. Its output replaces that of an earlier one with the same name. */
  public HostProcess(Host host, String name, List<String> command) {
    this.host = host;
    files = "/var/lib/" + name;
    host.run("rm", "-f", files + ".pid", files + ".exit").succeeds();
    host.run(LocalCommands.concat(List.of("setsid", "--fork", "sh", "-c", RUN, files), command))
        .succeeds();
    Poll.within(30, () -> host.run("cat", files + ".pid").succeeds("^\\d+$"));
    pid = host.read(files + ".pid").strip();
  }

  public HostProcess(Host host, String name, String... command) {
    this(host, name, List.of(command));
  }

  /** Returns the PID that the program has on its host. */
  public String pid() {
    return pid;
  }

  public boolean isRunning() {
    return !host.exists(files + ".exit");
  }

  /** Returns what the program has written to stdout and stderr. */
  public String output() {
    return host.read(files + ".log");
  }

  /** Waits until the assertions pass. Fails at once, with the output, if the program has exited. */
  public void await(int seconds, Runnable assertions) {
    Poll.within(
        seconds,
        () -> {
          if (!isRunning()) {
            throw new IllegalStateException(awaitExit(10).toString());
          }
          assertions.run();
        });
  }

  /** Waits until the output matches the pattern, as {@link Result#succeeds} matches it. */
  public void awaitOutput(int seconds, String pattern) {
    await(seconds, () -> host.run("cat", files + ".log").succeeds(pattern));
  }

  /** Waits until the program exits. The result's stdout has both of its outputs. */
  public Result awaitExit(int seconds) {
    Poll.within(seconds, () -> host.run("cat", files + ".exit").succeeds("^\\d+$"));
    int exitCode = Integer.parseInt(host.read(files + ".exit").strip());
    return new Result(List.of(host.name() + ":", files), exitCode, output(), "");
  }

  /** Sends SIGTERM, and waits until the program has exited. */
  public void stop() {
    signalAndWait("-TERM");
  }

  /** Sends SIGTERM, and SIGKILL if the program has not exited after this time. */
  public void stopOrKillAfter(int seconds) {
    host.run("kill", "-TERM", pid).succeeds();
    if (host.run("timeout", "" + seconds, "tail", "-s0.1", "--pid=" + pid, "-f", "/dev/null")
            .exitCode()
        != 0) {
      var _ = host.run("kill", "-KILL", pid); // It may have exited just now.
    }
    var _ = awaitExit(120);
  }

  /** Sends SIGKILL, and waits until the program has exited. */
  public void kill() {
    signalAndWait("-KILL");
  }

  private void signalAndWait(String signal) {
    assertThat(isRunning()).as(() -> "still running: " + awaitExit(10)).isTrue();
    host.run("kill", signal, pid).succeeds();
    var _ = awaitExit(120);
  }
}
