package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class LingeringCloseTest {
  /** More than the client's receive buffer holds, but less than the server's send buffer. */
  private static final int BODY_BYTES = 300_000;

  private static final int FEW_BYTES = 8 * 1024;

  @Test
  @Timeout(60)
  void slowClientThatKeepsSendingGetsWholeResponse(@TempDir Path directory) throws Exception {
    TestPki pki = TestPki.create(directory);
    try (TlsServer server =
            TlsServer.builder()
                .listen(new InetSocketAddress("127.0.0.1", 0))
                .identity(pki.server())
                .http(exchange -> exchange.respond(200, Headers.of(), new byte[BODY_BYTES]))
                .start();
        Socket socket = new Socket()) {
      socket.setReceiveBufferSize(FEW_BYTES);
      socket.connect(server.addresses().getFirst());
      SSLSocket client =
          (SSLSocket)
              pki.admin()
                  .sslContext()
                  .getSocketFactory()
                  .createSocket(socket, "localhost", socket.getPort(), false);
      client.startHandshake();
      client
          .getOutputStream()
          .write(
              "GET / HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n".getBytes(US_ASCII));
      assertThat(client.getInputStream().read()).isEqualTo('H');
      // Keep sending for longer than the server lingers after the last byte.
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(100))
          .atMost(Duration.ofMinutes(1))
          .during(Duration.ofMillis(3 * LingeringClose.LINGER_MILLIS))
          .until(() -> {
            client.getOutputStream().write('?');
            return true;
          });
      assertThat(client.getInputStream().readAllBytes()).hasSizeGreaterThan(BODY_BYTES);
    }
  }
}
