package kontiki.node.host.backup;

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
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.node.host.images.ProgressBar;

/**
 * A child process that may run for hours. It reports how much it has read, and is stopped if it
 * reads nothing for long, or if the platform thread that started it exits. Not thread-safe.
 */
final class MonitoredProcess {
  static final Duration NO_TIMEOUT = Duration.ofDays(365);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** A process that only renews its lock reads less than this. */
  private static final long MIN_PROGRESS_BYTES = 64 << 10;

  private static final int MAX_OUTPUT_BYTES = 64 << 20;
  private static final int MAX_ERROR_BYTES = 64 << 10;
  private static final int MAX_ERROR_CHARS = 400;

  /** The outcome of a process, with its standard error shortened to one line. */
  record Result(int exitCode, String output, String error) {}

  /** The process exited with an error. */
  static final class FailedException extends IOException {
    private static final long serialVersionUID = 1;

    FailedException(String message) {
      super(message);
    }
  }

  /** The process was too slow, and was stopped. */
  static final class TimedOutException extends IOException {
    private static final long serialVersionUID = 1;

    TimedOutException(String message) {
      super(message);
    }
  }

  private final Process process;
  private final String activity;
  private final Consumer<String> progress;
  private final FutureTask<String> output;
  private final FutureTask<String> errors;

  /**
   * @param activity what the process does, such as "reading /backup"
   */
  MonitoredProcess(ProcessBuilder builder, String activity, Consumer<String> progress)
      throws IOException {
    // SIGINT lets restic remove its lock. The OOM score of a component must not be inherited.
    List<String> command =
        new ArrayList<>(List.of("setpriv", "--pdeathsig=INT", "choom", "--adjust=0", "--"));
    command.addAll(builder.command());
    this.process = builder.command(command).start();
    this.activity = activity;
    this.progress = progress;
    this.output = collect(process.getInputStream(), MAX_OUTPUT_BYTES);
    this.errors = collect(process.getErrorStream(), MAX_ERROR_BYTES);
  }

  /** Runs a command without input, and returns its output. */
  static String run(List<String> command) throws IOException {
    return run(command, 0);
  }

  static String run(List<String> command, int toleratedCode) throws IOException {
    var child = new MonitoredProcess(new ProcessBuilder(command), command.getFirst(), _ -> {});
    child.input().close();
    return child.await(NO_TIMEOUT, toleratedCode).output();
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

  OutputStream input() {
    return process.getOutputStream();
  }

  /** Waits for the process, and throws unless it exits with 0 or with the tolerated code. */
  Result await(Duration timeout, int toleratedCode) throws IOException {
    try {
      if (!waitFor(timeout)) {
        stop();
        throw new TimedOutException(activity + " timed out. " + oneLine(errors.get()));
      }
      Result result = new Result(process.exitValue(), output.get(), oneLine(errors.get()));
      if (result.exitCode() != 0 && result.exitCode() != toleratedCode) {
        throw new FailedException(
            activity
                + " failed: "
                + (result.error().isEmpty() ? "exit code " + result.exitCode() : result.error()));
      }
      return result;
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
      progress.accept(activity + ": " + ProgressBar.formatSize(bytes) + " read");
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

  /** Keeps the start and the end. The text may contain the names of a tenant's files. */
  static String oneLine(String text) {
    String line =
        text.lines()
            .map(one -> one.replaceAll("\\p{Cntrl}|\\p{Cf}|[\\x80-\\x9f]", " ").strip())
            .filter(one -> !one.isEmpty())
            .distinct()
            .collect(Collectors.joining(" "));
    return line.length() <= MAX_ERROR_CHARS
        ? line
        : line.substring(0, MAX_ERROR_CHARS / 2)
            + " ... "
            + line.substring(line.length() - MAX_ERROR_CHARS / 2);
  }
}
