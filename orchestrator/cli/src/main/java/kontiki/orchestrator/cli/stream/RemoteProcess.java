package kontiki.orchestrator.cli.stream;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.pki.transport.streams.SpdyConnection;

/**
 * The streams of a process in a container, for exec and attach (protocol v4.channel.k8s.io over
 * SPDY). There is no buffering, so a slow reader slows the writer. One thread calls {@link
 * #waitFor}; any thread may write or close.
 */
public final class RemoteProcess implements Closeable {
  private static final int MAX_STATUS_BYTES = 1 << 20;

  /** Receives the output of a process. With a TTY, all of it is standard output. */
  public interface Output {
    void write(byte[] content, boolean isStandardError) throws IOException;
  }

  /** The container runtime reported an error instead of an exit code. */
  public static final class RuntimeFailureException extends IOException {
    private static final long serialVersionUID = 1;

    RuntimeFailureException(String message) {
      super(message);
    }
  }

  private final SpdyConnection connection;
  private final int statusStream;
  private final int inputStream;
  private final int outputStream;
  private final int errorStream;
  private final int resizeStream;

  /** Stream IDs start at 1, so 0 marks a stream that is not open. */
  private RemoteProcess(SpdyConnection connection, boolean stdin, boolean output, boolean tty)
      throws IOException {
    this.connection = connection;
    this.statusStream = connection.open("streamtype", "error");
    this.inputStream = stdin ? connection.open("streamtype", "stdin") : 0;
    this.outputStream = output ? connection.open("streamtype", "stdout") : 0;
    this.errorStream = output && !tty ? connection.open("streamtype", "stderr") : 0;
    this.resizeStream = tty ? connection.open("streamtype", "resize") : 0;
  }

  /**
   * Connects to a process.
   *
   * @param path the {@code exec} or {@code attach} path, with a query that names the container
   */
  public static RemoteProcess open(
      CtlApiConnection session, String path, boolean stdin, boolean tty) throws IOException {
    return open(session, path, stdin, true, tty);
  }

  /** Attaches to standard input only. {@link #waitFor} returns when all input is delivered. */
  static RemoteProcess openInput(CtlApiConnection session, String path) throws IOException {
    return open(session, path, true, false, false);
  }

  private static RemoteProcess open(
      CtlApiConnection session, String path, boolean stdin, boolean output, boolean tty)
      throws IOException {
    String streams =
        "&stdin=%s&stdout=%s&stderr=%s&tty=%s".formatted(stdin, output, output && !tty, tty);
    SpdyConnection connection = session.upgrade(path + streams, "v4.channel.k8s.io");
    try {
      return new RemoteProcess(connection, stdin, output, tty);
    } catch (IOException failed) {
      connection.close();
      throw failed;
    }
  }

  /** Returns the path that runs a command in a container. */
  public static String execPath(CtlFetchedObject pod, String container, List<String> command) {
    StringBuilder path = new StringBuilder(pod.path());
    path.append("/exec?container=").append(ApiRequest.escape(container));
    command.forEach(word -> path.append("&command=").append(ApiRequest.escape(word)));
    return path.toString();
  }

  public void write(byte[] input) throws IOException {
    connection.send(inputStream, input, false);
  }

  void closeInput() throws IOException {
    connection.send(inputStream, new byte[0], true);
  }

  /** Sets the size of the TTY. */
  public void resize(int columns, int rows) throws IOException {
    connection.send(
        resizeStream, Json.write(JsonObject.of("Width", columns, "Height", rows)), false);
  }

  /**
   * Copies the output until the process exits, and returns its exit code.
   *
   * @throws IOException if the process cannot be started or the connection is lost
   */
  public int waitFor(Output output) throws IOException {
    ByteArrayOutputStream status = new ByteArrayOutputStream();
    Set<Integer> open = new HashSet<>(List.of(statusStream, outputStream, errorStream));
    open.remove(0);
    while (!open.isEmpty()) {
      SpdyConnection.Data data = connection.read();
      if (data == null) {
        break;
      }
      if (data.stream() == statusStream && status.size() < MAX_STATUS_BYTES) {
        status.writeBytes(data.content());
      } else if ((data.stream() == outputStream || data.stream() == errorStream)
          && data.content().length > 0) {
        output.write(data.content(), data.stream() == errorStream);
      }
      if (data.last()) {
        open.remove(data.stream());
      }
    }
    return exitCode(status.toByteArray());
  }

  private static int exitCode(byte[] message) throws IOException {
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
    throw new RuntimeFailureException(status.string("message", "the command failed"));
  }

  /** Disconnects, which also unblocks the threads that read or write. */
  @Override
  public void close() throws IOException {
    connection.close();
  }
}
