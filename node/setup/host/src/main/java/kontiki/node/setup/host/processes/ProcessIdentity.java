package kontiki.node.setup.host.processes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;

/**
 * Identifies a process by its PID and start time, so that a reused PID is not mistaken for it.
 *
 * @param pid the PID in this process's PID namespace
 * @param startTicks field 22 of proc_pid_stat(5): clock ticks since boot
 */
public record ProcessIdentity(long pid, long startTicks) {

  /** Selected fields of proc_pid_stat(5). */
  private record Stat(char state, long session, long startTicks) {}

  /** Returns the process that now has this PID, or empty if there is none or it has exited. */
  public static Optional<ProcessIdentity> of(long pid) {
    return stat(pid)
        .filter(stat -> stat.state() != 'Z' && stat.state() != 'X')
        .map(stat -> new ProcessIdentity(pid, stat.startTicks()));
  }

  public static ProcessIdentity current() {
    return of(ProcessHandle.current().pid()).orElseThrow();
  }

  /** Returns whether the process is still running. A zombie is not. */
  public boolean isAlive() {
    return of(pid).filter(this::equals).isPresent();
  }

  /** Returns whether the process is a session leader, as every component is. */
  public boolean isSessionLeader() {
    return stat(pid).filter(stat -> stat.session() == pid).isPresent();
  }

  /** Returns the CPU time that the process has used, or zero if it has exited. */
  public Duration cpuTime() {
    return ProcessHandle.of(pid)
        .filter(_ -> isAlive())
        .flatMap(process -> process.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }

  /** Returns the process name ({@code comm}), or an empty string if the process has exited. */
  public String name() {
    return readProcFile(pid, "comm").strip();
  }

  /** Returns a variable from the environment that the process was started with. */
  public Optional<String> variable(String name) {
    String prefix = name + "=";
    return readProcFile(pid, "environ")
        .transform(all -> Arrays.stream(all.split("\0")))
        .filter(entry -> entry.startsWith(prefix))
        .map(entry -> entry.substring(prefix.length()))
        .findFirst();
  }

  /** Returns the command line that the process was started with; empty if it has exited. */
  public List<String> commandLine() {
    byte[] words = readProcFile(pid, "cmdline").getBytes(StandardCharsets.ISO_8859_1);
    return isAlive() ? List.of(new String(words, StandardCharsets.UTF_8).split("\0")) : List.of();
  }

  /** Sends SIGTERM. */
  public void terminate() {
    if (isAlive()) {
      ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy);
    }
  }

  /** Sends SIGQUIT, which makes a JVM or a Go program dump its threads. A Go program then exits. */
  public void requestThreadDump() throws IOException {
    if (isAlive()) {
      // kill is built into every shell, but the host may have no kill binary.
      CommandRunner.tryRun("", List.of("sh", "-c", "kill -QUIT " + pid));
    }
  }

  /** Sends SIGTERM, then SIGKILL after the timeout if needed, and waits for the process to exit. */
  public void stop(Duration timeout) {
    terminate();
    if (!Poller.until(timeout, () -> !isAlive())) {
      kill();
      Poller.until(timeout, () -> !isAlive());
    }
  }

  /** Sends SIGKILL. */
  public void kill() {
    if (isAlive()) {
      ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  /** Returns an empty string if the process has exited. */
  private static String readProcFile(long pid, String file) {
    try {
      return Files.readString(
          Path.of("/proc", Long.toString(pid), file), StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }

  private static Optional<Stat> stat(long pid) {
    String line = readProcFile(pid, "stat");
    // The name is in parentheses and may contain any character, so parse from the last one.
    int end = line.lastIndexOf(')');
    if (end < 0) {
      return Optional.empty();
    }
    String[] fields = line.substring(end + 2).split(" ");
    return Optional.of(
        new Stat(fields[0].charAt(0), Long.parseLong(fields[3]), Long.parseLong(fields[19])));
  }
}
