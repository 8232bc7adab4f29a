package kontiki.node.gateway.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/**
 * A server on loopback that responds to each request head with exactly the bytes that a test
 * supplies.
 */
final class RawBackend implements AutoCloseable {
  /** Appended to a response to close the connection after it. */
  static final String CLOSE = "<close>";

  final List<String> heads = new CopyOnWriteArrayList<>();
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  RawBackend(UnaryOperator<String> respond) throws IOException {
    var _ =
        threads.submit(() -> {
          while (true) {
            Socket socket = server.accept();
            var _ = threads.submit(() -> serve(socket, respond));
          }
        });
  }

  private Void serve(Socket socket, UnaryOperator<String> respond) throws IOException {
    try (socket) {
      String response;
      do {
        String head = TestGateway.readUntil(socket.getInputStream(), "\r\n\r\n");
        heads.add(head);
        response = respond.apply(head);
        socket
            .getOutputStream()
            .write(response.replace(CLOSE, "").getBytes(StandardCharsets.UTF_8));
      } while (!response.endsWith(CLOSE));
    }
    return null;
  }

  static RawBackend ok() throws IOException {
    return new RawBackend(head -> "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
  }

  InetSocketAddress address() {
    return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }
}
