package kontiki.node.host.system;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import kontiki.node.host.images.ProgressBar;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A child process that may run for hours. It reports how much it has read, and is stopped if it
 * reads nothing for long, or if the platform thread that started it exits. Not thread-safe.
 */
final class MonitoredProcess {
  private static final Logger LOG = LoggerFactory.getLogger(MonitoredProcess.class);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** A process that only renews its lock reads less than this. */
  private static final long MIN_PROGRESS_BYTES = 64 << 10;

  private static final int MAX_OUTPUT_BYTES = 64 << 20;
  private static final int MAX_ERROR_BYTES = 4 << 20;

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

  private final Command command;
  private final Process process;
  private final FutureTask<String> output;
  private final FutureTask<String> errors;

  MonitoredProcess(Command command) throws IOException {
    this.command = command;
    this.process = builder(command).start();
    this.output = collect(process.getInputStream(), MAX_OUTPUT_BYTES);
    this.errors = collect(process.getErrorStream(), MAX_ERROR_BYTES);
    Thread.ofVirtual().start(this::writeInput);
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

  private void writeInput() {
    try (OutputStream input = process.getOutputStream()) {
      input.write(command.context().input().getBytes(StandardCharsets.UTF_8));
    } catch (IOException exitedEarly) {
      LOG.debug("{} did not read its input: {}", command.activity(), exitedEarly.toString());
    }
  }

  private static FutureTask<String> collect(InputStream in, int limit) {
    FutureTask<String> task =
        new FutureTask<>(() -> {
          byte[] start = in.readNBytes(limit);
          in.transferTo(OutputStream.nullOutputStream());
          return new String(start, StandardCharsets.UTF_8);
        });
    Thread.ofVirtual().start(task);
    return task;
  }

  Command.Result await() throws IOException {
    String activity = command.activity();
    try {
      if (!waitFor(command.timeout())) {
        stop();
        throw new TimedOutException(
            (activity + " timed out. " + ErrorText.oneLine(errors.get())).strip());
      }
      return new Command.Result(process.exitValue(), output.get(), errors.get());
    } catch (ExecutionException unreadable) {
      throw new IOException(activity + " failed: its output is unreadable", unreadable);
    } catch (InterruptedException interrupted) {
      process.toHandle().destroyForcibly();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(activity + " was interrupted");
    }
  }

  private boolean waitFor(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    long lastProgress = System.nanoTime();
    long lastBytes = 0;
    while (!process.waitFor(
        Duration.ofNanos(Math.min(REPORT_INTERVAL.toNanos(), deadline - System.nanoTime())))) {
      long now = System.nanoTime();
      long bytes = bytesRead();
      if (bytes - lastBytes >= MIN_PROGRESS_BYTES) {
        lastBytes = bytes;
        lastProgress = now;
      }
      if (now - deadline >= 0 || now - lastProgress > STALL_TIMEOUT.toNanos()) {
        return false;
      }
      command
          .progress()
          .accept(command.activity() + ": " + ProgressBar.formatSize(bytes) + " read");
    }
    return true;
  }

  /** Counts reads from files and from sockets. */
  private long bytesRead() {
    try {
      String first = Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).getFirst();
      return Long.parseLong(first.substring("rchar: ".length()));
    } catch (IOException exited) {
      return 0;
    }
  }

  private void stop() throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
    if (!process.waitFor(STOP_TIMEOUT)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.toHandle().destroyForcibly();
    }
  }
}
