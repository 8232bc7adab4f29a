package kontiki.node.setup.host.system;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import kontiki.node.setup.spec.ClusterSpec;

/** A child process that streams its input or output, with no timeout. Closing kills it. */
public final class StreamingSubprocess implements AutoCloseable {
  private final Process process;
  private final FutureTask<String> lastError = new FutureTask<>(this::readErrors);

  public StreamingSubprocess(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    // Otherwise the child would be mistaken for the component that started it.
    builder.environment().remove(ClusterSpec.COMPONENT_VARIABLE);
    process = builder.start();
    Thread.ofVirtual().start(lastError);
  }

  private String readErrors() throws IOException {
    try (BufferedReader errors = process.errorReader(StandardCharsets.UTF_8)) {
      return errors.lines().filter(line -> !line.isBlank()).reduce("", (_, last) -> last);
    }
  }

  public OutputStream input() {
    return process.getOutputStream();
  }

  public InputStream output() {
    return process.getInputStream();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Waits for the process to exit. If it failed, returns the last line of its standard error. */
  public Optional<String> awaitFailure() throws IOException {
    try {
      output().transferTo(OutputStream.nullOutputStream());
      int code = process.waitFor();
      String line = ErrorText.oneLine(lastError.get());
      return code == 0 ? Optional.empty() : Optional.of(line.isEmpty() ? "exit " + code : line);
    } catch (ExecutionException unreadable) {
      throw new IOException("cannot read the standard error of a child process", unreadable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a child process");
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
