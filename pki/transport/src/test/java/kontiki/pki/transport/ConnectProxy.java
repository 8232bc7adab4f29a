package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP proxy on loopback that responds to each CONNECT request with one status. */
final class ConnectProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final int status;

  ConnectProxy(int status) throws IOException {
    this.status = status;
    start(() -> {
      while (true) {
        Socket client = listener.accept();
        start(() -> serve(client));
      }
    });
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  /** Returns the first line of each request so far. */
  List<String> requests() {
    return List.copyOf(requests);
  }

  /** Each task runs until a socket is closed, which the client under test then notices. */
  private void start(Callable<Long> task) {
    var _ = threads.submit(task);
  }

  private long serve(Socket client) throws IOException {
    try (client) {
      // A client sends nothing after the empty line until it has the response.
      var reader = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
      String request = reader.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst();
      requests.add(request);
      byte[] response = "HTTP/1.1 %d Status\r\n\r\n".formatted(status).getBytes(US_ASCII);
      client.getOutputStream().write(response);
      if (status != 200) {
        return 0;
      }
      int port = Integer.parseInt(request.replaceAll(".*:(\\d+) .*", "$1"));
      try (var server = new Socket(InetAddress.getLoopbackAddress(), port)) {
        start(() -> client.getInputStream().transferTo(server.getOutputStream()));
        return server.getInputStream().transferTo(client.getOutputStream());
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
