package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client, a relay and a backend server, on real connections. */
@Timeout(60)
class RelayTest {
  private static final int DEADLINE_SECONDS = 20;
  private static final Headers UPGRADE_HEADERS =
      Headers.of("connection", "Upgrade", "upgrade", "bytes");

  /** More than all buffers on the path can hold. */
  private static final int LARGE_SIZE = 16 << 20;

  @TempDir Path tempDir;
  private final CompletableFuture<Boolean> relayEnded = new CompletableFuture<>();
  private UpgradeHandler upgradeHandler = pipe -> {};
  private HttpsClient https;
  private TlsServer server;
  private TlsServer relay;

  /** The server's behavior on an upgraded connection. */
  private interface UpgradeHandler {
    void handle(Duplex pipe) throws IOException, InterruptedException;
  }

  @BeforeEach
  void start() throws IOException {
    TestPki pki = TestPki.create(tempDir.resolve("pki"));
    https = HttpsClient.create(pki.admin());
    server = listen(pki, exchange -> upgradeHandler.handle(exchange.upgrade(UPGRADE_HEADERS)));
    relay =
        listen(
            pki,
            exchange -> {
              UpgradedConnection behind = https.upgrade(request(server));
              Relay.run(exchange, exchange.upgrade(behind.headers()), behind);
              relayEnded.complete(true);
            });
  }

  private static TlsServer listen(TestPki pki, HttpHandler handler) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(pki.server())
        .clientAuth(TlsServer.ClientAuth.REQUIRED)
        .http(handler)
        .start();
  }

  private static UpgradedConnection.Request request(TlsServer to) {
    int port = to.addresses().getFirst().getPort();
    return new UpgradedConnection.Request(
        "GET", URI.create("https://localhost:" + port + "/"), UPGRADE_HEADERS);
  }

  @AfterEach
  void stop() {
    https.close();
    relay.close();
    server.close();
  }

  @Test
  void deliversAllDataWhenServerCloses() throws Exception {
    byte[] much = new byte[LARGE_SIZE];
    new Random(1).nextBytes(much);
    upgradeHandler =
        pipe -> {
          assertThat(pipe.in().readNBytes(5)).asString().isEqualTo("begin");
          pipe.out().write(much);
        };
    try (UpgradedConnection client = https.upgrade(request(relay))) {
      client.out().write("begin".getBytes(UTF_8));
      client.out().flush();
      assertThat(client.in().readAllBytes()).isEqualTo(much);
    }
    assertThat(relayEnded.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void deliversAllDataWhenClientDisconnects() throws Exception {
    CompletableFuture<Long> received = new CompletableFuture<>();
    upgradeHandler =
        pipe -> received.complete(pipe.in().transferTo(OutputStream.nullOutputStream()));
    try (UpgradedConnection client = https.upgrade(request(relay))) {
      client.out().write(new byte[LARGE_SIZE]);
      client.out().flush();
    }
    assertThat(received.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo(LARGE_SIZE);
    assertThat(relayEnded.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void serverCanCloseWithoutReading() throws Exception {
    CountDownLatch enough = new CountDownLatch(1);
    upgradeHandler = pipe -> assertThat(enough.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
    try (UpgradedConnection client = https.upgrade(request(relay))) {
      AtomicLong written = new AtomicLong();
      Thread writing = Thread.startVirtualThread(() -> writeUntilBroken(client, written));
      awaitStall(written);
      enough.countDown();
      assertThat(relayEnded.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(writing.join(Duration.ofSeconds(DEADLINE_SECONDS))).isTrue();
    }
  }

  private static void writeUntilBroken(UpgradedConnection client, AtomicLong written) {
    byte[] piece = new byte[64 * 1024];
    try {
      while (true) {
        client.out().write(piece);
        written.addAndGet(piece.length);
      }
    } catch (IOException closed) {
      assertThat(closed).isNotNull();
    }
  }

  /** Waits until all buffers on the path are full. */
  private static void awaitStall(AtomicLong written) throws InterruptedException {
    AtomicLong before = new AtomicLong();
    Awaitility.await("a stall")
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .forever()
        .until(written::get, now -> before.getAndSet(now) == now && now > 0);
  }
}
