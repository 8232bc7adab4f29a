package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.base.process.RunningCommand;
import kontiki.base.text.Units;
import kontiki.base.time.TimedOutException;

/**
 * A child process that may run for hours. It reports how much it has read, and is stopped if it
 * reads nothing for long, or if the platform thread that started it exits.
 */
final class MonitoredProcess {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** A process that only renews its lock reads less than this. */
  private static final long MIN_PROGRESS_BYTES = 64 << 10;

  private static final int MAX_OUTPUT_BYTES = 64 << 20;

  /**
   * A tenant can replace a directory with a link while it is read. On this mount, which only the
   * program sees, the kernel follows no link.
   */
  private static final String CONFINE =
      """
      mount --rbind -o ro,nosymfollow "$0" "$0" && cd "$0" || exit 1
      case $(findmnt -no VFS-OPTIONS "$0") in *nosymfollow*) exec "$@" ;; esac
      echo 'the mount option nosymfollow needs Linux 5.10 and util-linux 2.36.1, or later' >&2
      exit 1
      """;

  private MonitoredProcess() {}

  static Command.Result run(Command command) throws IOException {
    try (var process =
        new RunningCommand(builder(command), command.context().input(), MAX_OUTPUT_BYTES)) {
      Optional<CommandRunner.Result> result = await(command, process);
      if (result.isEmpty()) {
        CommandRunner.tryRun("", List.of("sh", "-c", "kill -INT " + process.pid()));
        String errors = process.await(STOP_TIMEOUT).map(CommandRunner.Result::errors).orElse("");
        throw new TimedOutException(
            (command.activity() + " timed out. " + ErrorText.oneLine(errors)).strip());
      }
      return new Command.Result(
          result.get().exitCode(), result.get().output(), result.get().errors());
    }
  }

  private static ProcessBuilder builder(Command command) throws IOException {
    // SIGINT lets restic remove its lock. The OOM score of a component must not be inherited.
    List<String> words =
        new ArrayList<>(List.of("setpriv", "--pdeathsig=INT", "choom", "--adjust=0", "--"));
    ProcessBuilder builder = new ProcessBuilder(words);
    Command.Context context = command.context();
    Path directory = context.directory();
    if (directory != null && context.isConfined()) {
      words.addAll(List.of("unshare", "--mount", "--propagation=slave"));
      words.addAll(List.of("sh", "-c", CONFINE, directory.toRealPath().toString()));
    } else if (directory != null) {
      builder.directory(directory.toFile());
    }
    words.addAll(command.words());
    builder.environment().keySet().removeIf(name -> name.matches(context.hiddenVariables()));
    builder.environment().putAll(context.variables());
    return builder;
  }

  private static Optional<CommandRunner.Result> await(Command command, RunningCommand process)
      throws IOException {
    long deadline = System.nanoTime() + command.timeout().toNanos();
    long lastProgress = System.nanoTime();
    long lastBytes = 0;
    while (true) {
      long waitNanos = Math.min(REPORT_INTERVAL.toNanos(), deadline - System.nanoTime());
      Optional<CommandRunner.Result> result = process.await(Duration.ofNanos(waitNanos));
      if (result.isPresent()) {
        return result;
      }
      long now = System.nanoTime();
      long bytes = bytesRead(process.pid());
      if (bytes - lastBytes >= MIN_PROGRESS_BYTES) {
        lastBytes = bytes;
        lastProgress = now;
      }
      if (now - deadline >= 0 || now - lastProgress > STALL_TIMEOUT.toNanos()) {
        return Optional.empty();
      }
      command.progress().accept(command.activity() + ": " + Units.formatSize(bytes) + " read");
    }
  }

  /** Counts reads from files and from sockets. */
  private static long bytesRead(long pid) {
    try {
      String first = Files.readAllLines(Path.of("/proc/" + pid + "/io")).getFirst();
      return Long.parseLong(first.substring("rchar: ".length()));
    } catch (IOException exited) {
      return 0;
    }
  }
}
