package kontiki.e2e.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A backend for requests without a body. It responds with the client's address, for {@code
 * /echo/slow} after two seconds, and accepts WebSockets.
 */
final class EchoBackend {
  static final int PORT = 8080;

  private static final Duration SLOW = Duration.ofSeconds(2);
  private static final String WEBSOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private EchoBackend() {}

  static Void serve(ServerSocket server, ExecutorService threads) throws IOException {
    while (true) {
      Socket socket = server.accept();
      var _ = threads.submit(() -> serve(socket));
    }
  }

  private static Void serve(Socket socket) throws IOException, NoSuchAlgorithmException {
    try (socket) {
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      OutputStream out = socket.getOutputStream();
      for (String first = in.readLine(); first != null; first = in.readLine()) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
          String[] parts = line.split(": *", 2);
          headers.put(parts[0], parts[1]);
        }
        if (headers.containsKey("sec-websocket-key")) {
          out.write(upgrade(headers.get("sec-websocket-key")).getBytes(ISO_8859_1));
          var _ = in.read(); // The clients send nothing but a Close frame.
          break;
        }
        String body = "client " + headers.get("x-real-ip");
        long delay = first.contains("/slow") ? SLOW.toMillis() : 0;
        String response =
            new CompletableFuture<String>()
                .completeOnTimeout(
                    "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body,
                    delay,
                    TimeUnit.MILLISECONDS)
                .join();
        out.write(response.getBytes(ISO_8859_1));
      }
    }
    return null;
  }

  private static String upgrade(String key) throws NoSuchAlgorithmException {
    byte[] hash =
        MessageDigest.getInstance("SHA-1").digest((key + WEBSOCKET_GUID).getBytes(ISO_8859_1));
    return "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
        + ("Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(hash) + "\r\n\r\n");
  }
}
