package kontiki.base.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A child process. Other threads write its input and read its output, so no pipe can block the
 * caller past a timeout. Closing it kills the process and its descendants, if it still runs.
 */
public final class RunningCommand implements AutoCloseable {
  private final String program;
  private final Process process;
  private final FutureTask<String> output;
  private final FutureTask<String> errors;

  /**
   * Starts the process.
   *
   * @param limitBytes how much to keep of the start of each output stream
   */
  public RunningCommand(ProcessBuilder builder, String input, int limitBytes) throws IOException {
    program = builder.command().getFirst();
    process = builder.start();
    output = collect(process.getInputStream(), limitBytes);
    errors = collect(process.getErrorStream(), limitBytes);
    if (input.isEmpty()) {
      process.getOutputStream().close();
    } else {
      Thread.ofVirtual().start(() -> write(input));
    }
  }

  private void write(String input) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException notRead) {
      // The process closed stdin early. The caller checks its exit code.
    }
  }

  private static FutureTask<String> collect(InputStream in, int limitBytes) {
    FutureTask<String> task =
        new FutureTask<>(() -> {
          byte[] start = in.readNBytes(limitBytes);
          in.transferTo(OutputStream.nullOutputStream());
          return new String(start, StandardCharsets.UTF_8);
        });
    Thread.ofVirtual().start(task);
    return task;
  }

  public long pid() {
    return process.pid();
  }

  /** Returns empty unless the process exits in time, and nothing keeps its output open. */
  public Optional<CommandRunner.Result> await(Duration timeout) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      if (!process.waitFor(timeout)) {
        return Optional.empty();
      }
      return Optional.of(
          new CommandRunner.Result(
              process.exitValue(),
              output.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS),
              errors.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)));
    } catch (TimeoutException stillOpen) {
      return Optional.empty();
    } catch (ExecutionException unreadable) {
      throw new IOException("cannot read the output of " + program, unreadable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while running " + program);
    }
  }

  /** {@link Process#destroyForcibly} would close the input, which waits for a blocked write. */
  @Override
  public void close() {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
