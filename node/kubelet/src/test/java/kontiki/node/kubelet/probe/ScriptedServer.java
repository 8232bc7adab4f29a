package kontiki.node.kubelet.probe;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A loopback HTTP server that sends fixed bytes for each path and never closes a connection first.
 */
final class ScriptedServer implements AutoCloseable {
  private final ServerSocket server;
  private final Map<String, String> responses;
  private final List<List<String>> requests = new CopyOnWriteArrayList<>();

  /** Other paths get an empty 200. */
  ScriptedServer(String address, Map<String, String> responses) throws IOException {
    this.server = new ServerSocket(0, 50, InetAddress.ofLiteral(address));
    this.responses = responses;
    Thread.ofVirtual().start(this::serve);
  }

  static String status(int code, String... headers) {
    return "HTTP/1.1 %d Words\r\n%sContent-Length: 0\r\n\r\n"
        .formatted(code, headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n");
  }

  int port() {
    return server.getLocalPort();
  }

  /** Returns the lines of each request received so far. */
  List<List<String>> requests() {
    return List.copyOf(requests);
  }

  private void serve() {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        var in =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
        if (!head.isEmpty()) {
          requests.add(head);
          String response = responses.getOrDefault(head.getFirst().split(" ", 3)[1], status(200));
          client.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
          var _ = in.skip(Long.MAX_VALUE);
        }
      } catch (IOException | UncheckedIOException clientOrTestGone) {
        continue;
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
