package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.apiserver.authentication.WebSocketBearerToken;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a container log over a WebSocket for browsers: an empty message first, then the log bytes
 * as they arrive. The {@code base64.binary.k8s.io} subprotocol encodes them as Base64.
 */
final class WebSocketLogStreamer {
  private static final String BINARY = "binary.k8s.io";
  private static final String BASE64 = "base64.binary.k8s.io";
  private static final int MESSAGE_BYTES = 2 * 1024;
  private static final Logger LOG = LoggerFactory.getLogger(WebSocketLogStreamer.class);

  private WebSocketLogStreamer() {}

  /**
   * @param log closed when the client disconnects, which may be the only way a followed log ends
   */
  static void send(ApiRequest request, InputStream log) throws IOException {
    Headers headers = request.exchange().headers();
    List<String> offered = WebSocketBearerToken.otherProtocols(headers);
    String protocol =
        offered.stream().filter(List.of(BINARY, BASE64)::contains).findFirst().orElse("");
    if (protocol.isEmpty() && !offered.isEmpty()) {
      throw ApiErrors.badRequest(
          "logs support the subprotocols " + BINARY + " and " + BASE64 + ", not " + offered);
    }
    try (WebSocketConnection client = request.upgradeToWebSocket(protocol)) {
      Thread.ofVirtual().name("websocket-log").start(() -> closeOnDisconnect(client, log));
      byte[] chunk = {};
      while (chunk != null) {
        if (protocol.equals(BASE64)) {
          client.sendText(Base64.getEncoder().encode(chunk));
        } else {
          client.send(chunk);
        }
        chunk = next(log);
      }
    }
  }

  private static byte @Nullable [] next(InputStream log) throws IOException {
    byte[] buffer = new byte[MESSAGE_BYTES];
    int length = log.read(buffer);
    return length < 0 ? null : Arrays.copyOf(buffer, length);
  }

  private static void closeOnDisconnect(WebSocketConnection client, InputStream log) {
    client.awaitClose();
    try {
      log.close();
    } catch (IOException e) {
      LOG.debug("failed to close the log stream cause={}", e.getMessage());
    }
  }
}
