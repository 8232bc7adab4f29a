package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ReconnectionTest {
  /** With exponential backoff, the tenth attempt would come after two and a half minutes. */
  private static final int ATTEMPTS = 10;

  @TempDir Path tempDir;

  /** The test waits for the attempts, so it fails by timing out. */
  @Test
  @Timeout(60)
  void reconnectIntervalDoesNotGrow() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      URI endpoint = URI.create("https://localhost:" + server.getLocalPort());
      ManagedChannel channel =
          GrpcChannels.open(List.of(endpoint), TestPki.create(tempDir).admin());
      try {
        assertThat(channel.getState(true)).isNotEqualTo(ConnectivityState.READY);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
          try (Socket refused = server.accept()) {
            assertThat(refused.isConnected()).isTrue();
          }
        }
      } finally {
        assertThat(channel.shutdownNow().isShutdown()).isTrue();
      }
    }
  }
}
