package kontiki.orchestrator.cli.stream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the standard streams to a process in a container, for exec and attach (protocol
 * v4.channel.k8s.io over SPDY). There is no buffering, so a slow reader slows the writer. Single
 * use.
 */
final class RemoteCommand {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCommand.class);
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int MAX_STATUS_BYTES = 1 << 20;
  private static final Duration RESIZE_POLL = Duration.ofMillis(200);

  private final boolean stdin;
  private final @Nullable LocalTerminal terminal;
  private final Map<Integer, PrintStream> outputs = new HashMap<>();
  private volatile @Nullable IOException inputFailure;
  private boolean printed;

  /**
   * @param tty whether to allocate a TTY; requires stdin, and standard input must be a terminal
   * @param notices receives a warning if a TTY cannot be used
   */
  RemoteCommand(boolean stdin, boolean tty, Consumer<String> notices) {
    this.stdin = stdin;
    this.terminal = stdin && tty ? LocalTerminal.find() : null;
    if (stdin && tty && terminal == null) {
      notices.accept("Unable to use a TTY - input is not a terminal or the right kind of file");
    }
  }

  /** Returns whether the process has produced any output. */
  boolean hasPrinted() {
    return printed;
  }

  /**
   * Runs until the process exits, and returns its exit code.
   *
   * @param path the {@code exec} or {@code attach} path, with a query that names the container
   * @throws IOException if the process cannot be started or the connection is lost
   */
  int run(CtlApiConnection session, String path) throws IOException {
    boolean tty = terminal != null;
    String streams = "&stdin=" + stdin + "&stdout=true&stderr=" + !tty + "&tty=" + tty;
    try (SpdyConnection connection = session.upgrade(path + streams, "v4.channel.k8s.io");
        LocalTerminal local = terminal) {
      int status = connection.open("streamtype", "error");
      int input = stdin ? connection.open("streamtype", "stdin") : 0;
      outputs.put(connection.open("streamtype", "stdout"), System.out);
      if (local == null) {
        outputs.put(connection.open("streamtype", "stderr"), System.err);
      } else {
        int resize = connection.open("streamtype", "resize");
        local.enterRawMode();
        Thread.startVirtualThread(() -> sendSizes(connection, resize, local));
      }
      if (stdin) {
        Thread.ofPlatform().daemon().start(() -> sendInput(connection, input));
      }
      return exitCode(receive(connection, status));
    }
  }

  /** Copies the output, and returns the Status that says how the process exited. */
  private byte[] receive(SpdyConnection connection, int statusStream) throws IOException {
    ByteArrayOutputStream status = new ByteArrayOutputStream();
    Set<Integer> open = new TreeSet<>(outputs.keySet());
    open.add(statusStream);
    while (!open.isEmpty()) {
      SpdyConnection.Data data = connection.read();
      if (data == null) {
        break;
      }
      PrintStream output = outputs.get(data.stream());
      if (output != null) {
        printed |= data.content().length > 0;
        CtlApiConnection.write(output, data.content(), data.content().length);
      } else if (data.stream() == statusStream && status.size() < MAX_STATUS_BYTES) {
        status.writeBytes(data.content());
      }
      if (data.last()) {
        open.remove(data.stream());
      }
    }
    return status.toByteArray();
  }

  private int exitCode(byte[] message) throws IOException {
    IOException inputError = inputFailure;
    if (inputError != null) {
      throw new IOException("cannot read standard input: " + inputError.getMessage(), inputError);
    }
    if (message.length == 0) {
      throw new IOException("lost the connection to the container before its command exited");
    }
    JsonObject status = Json.parseObject(message);
    if ("Success".equals(status.string("status"))) {
      return 0;
    }
    for (JsonObject cause : status.ensureObject("details").objects("causes")) {
      String code = cause.string("message", "");
      if ("ExitCode".equals(cause.string("reason")) && code.matches("\\d{1,3}")) {
        return Integer.parseInt(code);
      }
    }
    throw new IOException(status.string("message", "the command failed"));
  }

  private void sendInput(SpdyConnection connection, int stream) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int n = readInput(buffer); n >= 0; n = readInput(buffer)) {
        connection.send(stream, Arrays.copyOf(buffer, n), false);
      }
      connection.send(stream, new byte[0], true);
    } catch (IOException closed) {
      // The process may exit without reading its input; the receiving thread reports the outcome.
      LOG.debug("stopped sending input cause={}", closed.getMessage());
    }
  }

  private int readInput(byte[] buffer) {
    try {
      return System.in.read(buffer);
    } catch (IOException failed) {
      inputFailure = failed;
      return -1;
    }
  }

  /** Polls, because Java has no supported way to handle SIGWINCH. */
  private static void sendSizes(SpdyConnection connection, int stream, LocalTerminal terminal) {
    try {
      JsonObject sent = new JsonObject();
      while (true) {
        JsonObject size = terminal.size();
        if (!size.equals(sent)) {
          connection.send(stream, Json.write(size), false);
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
