package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.Connection;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for exec and logs over WebSockets. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class WebSocketTest {
  private static final String POD =
      """
      containers:
      - name: main
        image: kontiki/kubia
        command: [sh, -c, 'echo container is alive; exec sleep 600']
      """;

  @Test
  @DisplayName("Pods should support remote command execution over websockets")
  void execsCommand(TestNamespace space) throws Exception {
    space.pod("main", POD);
    space.awaitReady("main");
    String query = "exec?stdout=1&stderr=1&container=main&command=echo&command=remote%20test";
    // Each message starts with its stream number, where 1 is standard output.
    assertThat(receive(space, query, "channel.k8s.io").replaceAll("[\0\2\3]", ""))
        .startsWith("\1")
        .contains("remote test\n");
  }

  @Test
  @DisplayName("Pods should support retrieving logs from the container over websockets")
  void readsLog(TestNamespace space) throws Exception {
    space.pod("main", POD);
    space.awaitReady("main");
    assertThat(receive(space, "log?container=main", "binary.k8s.io"))
        .isEqualTo("container is alive\n");
  }

  /** Returns all data received until the server closes the connection. */
  private static String receive(TestNamespace space, String part, String protocol)
      throws Exception {
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            received.writeBytes(bytes);
            socket.request(1);
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(status);
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public void onError(WebSocket socket, Throwable error) {
            closed.completeExceptionally(error);
          }
        };
    Connection server = space.connection();
    String address =
        "%s/api/v1/namespaces/%s/pods/main/%s".formatted(server.server(), space.name(), part);
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(server.identity().sslContext()).build()) {
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .subprotocols(protocol)
              .buildAsync(URI.create(address.replaceFirst("https", "wss")), listener)
              .get(60, TimeUnit.SECONDS);
      assertThat(closed.get(60, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
      socket.abort();
    }
    return received.toString(StandardCharsets.UTF_8);
  }
}
