package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the standard streams to a process in a container. Single use. */
public final class RemoteCommand {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCommand.class);
  private static final int BUFFER_BYTES = 32 << 10;
  private static final Duration RESIZE_POLL = Duration.ofMillis(200);

  private final boolean stdin;
  private final boolean usesTerminal;
  private InputStream input = System.in;
  private RemoteProcess.Output output = RemoteCommand::printStandard;
  private volatile @Nullable IOException inputFailure;

  /**
   * @param tty whether to allocate a TTY; requires stdin, and standard input must be a terminal
   * @param notices receives a warning if a TTY cannot be used
   */
  public RemoteCommand(boolean stdin, boolean tty, Consumer<String> notices) {
    this.stdin = stdin;
    this.usesTerminal = stdin && tty && Platform.terminal().isAttached(Terminal.STDIN);
    if (stdin && tty && !usesTerminal) {
      notices.accept("Unable to use a TTY - input is not a terminal or the right kind of file");
    }
  }

  /** Connects other streams than this process's own, without a TTY. */
  public RemoteCommand(@Nullable InputStream input, RemoteProcess.Output output) {
    this(input != null, false, _ -> {});
    this.input = input == null ? InputStream.nullInputStream() : input;
    this.output = output;
  }

  /**
   * Runs until the process exits, and returns its exit code.
   *
   * @param path the {@code exec} or {@code attach} path, with a query that names the container
   * @throws IOException if the process cannot be started or the connection is lost
   */
  public int run(CtlApiConnection session, String path) throws IOException {
    return run(RemoteProcess.open(session, path, stdin, usesTerminal));
  }

  /** Like {@link #run(CtlApiConnection, String)}, for an open process, which it closes. */
  public int run(RemoteProcess process) throws IOException {
    Runnable restoreTerminal = () -> {};
    try (process) {
      if (usesTerminal) {
        restoreTerminal = Platform.terminal().enterRawMode();
        Runtime.getRuntime().addShutdownHook(new Thread(restoreTerminal));
        Thread.startVirtualThread(() -> sendSizes(process));
      }
      if (stdin) {
        Thread.ofPlatform().daemon().start(() -> sendInput(process));
      }
      int code = process.waitFor(output);
      checkInput();
      return code;
    } finally {
      restoreTerminal.run();
    }
  }

  /** Throws if the process got only a part of the input, because the rest could not be read. */
  void checkInput() throws IOException {
    IOException inputError = inputFailure;
    if (inputError != null) {
      throw new IOException("cannot read standard input: " + inputError.getMessage(), inputError);
    }
  }

  /** Writes a process's output to this process's standard output or standard error. */
  public static void printStandard(byte[] content, boolean isStandardError) throws IOException {
    CtlApiConnection.write(isStandardError ? System.err : System.out, content, content.length);
  }

  private void sendInput(RemoteProcess process) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int n = readInput(buffer); n >= 0; n = readInput(buffer)) {
        process.write(Arrays.copyOf(buffer, n));
      }
      process.closeInput();
    } catch (IOException closed) {
      // The process may exit without reading its input; the receiving thread reports the outcome.
      LOG.debug("stopped sending input cause={}", closed.getMessage());
    }
  }

  private int readInput(byte[] buffer) {
    try {
      return input.read(buffer);
    } catch (IOException failed) {
      inputFailure = failed;
      return -1;
    }
  }

  /** Polls, because Java has no supported way to handle SIGWINCH. */
  private static void sendSizes(RemoteProcess process) {
    try {
      Terminal.Size sent = null;
      while (true) {
        Terminal.Size size = Platform.terminal().size();
        if (!size.equals(sent)) {
          process.resize(size.columns(), size.rows());
          sent = size;
        }
        Thread.sleep(RESIZE_POLL);
      }
    } catch (IOException closed) {
      LOG.debug("stopped sending the terminal size cause={}", closed.getMessage());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
