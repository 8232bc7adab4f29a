package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class Http1ClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final byte[] EMPTY = {};

  @TempDir static Path directory;
  private static TestPki pki;

  private final CountDownLatch finish = new CountDownLatch(1);
  private final Semaphore closedStreams = new Semaphore(0);

  @BeforeAll
  static void createCertificates() {
    pki = TestPki.create(directory.resolve("pki"));
  }

  @AfterEach
  void finishHandlers() {
    finish.countDown();
  }

  private void handle(HttpExchange exchange) throws IOException, InterruptedException {
    switch (exchange.path()) {
      case "/echo" -> exchange.respond(201, Headers.empty(), exchange.body().readAllBytes());
      case "/watch" -> {
        exchange.onClose(closedStreams::release);
        ResponseBody body = exchange.stream(200, Headers.empty());
        finish.await();
        body.write("end".getBytes(UTF_8));
      }
      case "/silent" -> finish.await();
      default ->
          exchange.respond(
              200,
              exchange.peerCertificates().getFirst().getSubjectX500Principal().getName()
                  + exchange.remoteAddress());
    }
  }

  private TlsServer serve(String host, int port) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(host, port))
        .identity(pki.server())
        .limits(TransportLimits.DEFAULT.withDrain(Duration.ofMillis(50)))
        .http(this::handle)
        .start();
  }

  private static Http1Client connect(TlsIdentity identity, TlsServer server) {
    InetSocketAddress address = server.addresses().getFirst();
    URI url = URI.create("https://" + address.getHostString() + ":" + address.getPort());
    return new Http1Client(identity, url, null, null);
  }

  private static InputStream open(Http1Client client, String method, String path) throws Exception {
    return client.send(method, path, Headers.empty(), EMPTY, TIMEOUT).body();
  }

  /** Returns the user and the address that the server sees. */
  private static String peer(Http1Client client, String method) throws Exception {
    return new String(open(client, method, "/").readAllBytes(), UTF_8);
  }

  @Test
  void bodyThatPausesLongerThanTheReadTimeoutFails() throws Exception {
    var timeouts = new Http1Client.Timeouts(TIMEOUT, Duration.ofMillis(100));
    try (TlsServer server = serve("127.0.0.1", 0);
        var client =
            new Http1Client(
                pki.admin(),
                URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort()),
                null,
                null);
        InputStream body = client.send("GET", "/watch", Headers.empty(), EMPTY, timeouts).body()) {
      assertThatThrownBy(body::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void reusesAConnectionButNotThatOfAnOpenStream() throws Exception {
    byte[] body = new byte[3 << 20];
    new Random(1).nextBytes(body);
    try (TlsServer server = serve("127.0.0.1", 0);
        Http1Client client = connect(pki.admin(), server)) {
      String first = peer(client, "GET");
      assertThat(client.send("PUT", "/echo", Headers.empty(), body, TIMEOUT).body().readAllBytes())
          .isEqualTo(body);
      assertThat(peer(client, "POST")).isEqualTo(first);

      InputStream watch = open(client, "GET", "/watch");
      assertThat(peer(client, "GET")).isNotEqualTo(first);
      watch.close();
      assertThat(closedStreams.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "POST"})
  void replacesAnIdleConnectionThatTheServerHasClosed(String method) throws Exception {
    TlsServer first = serve("127.0.0.1", 0);
    int port = first.addresses().getFirst().getPort();
    try (Http1Client client = connect(pki.admin(), first)) {
      assertThat(peer(client, method)).contains("admin");
      first.close();
      try (TlsServer _ = serve("127.0.0.1", port)) {
        assertThat(peer(client, method)).contains("admin");
      }
      assertThatThrownBy(() -> peer(client, method)).isInstanceOf(ConnectException.class);
    }
  }

  /** The timer may abort the connection before the caller's thread runs again. */
  @Test
  void reportsEveryShortTimeoutAsATimeout() throws Exception {
    try (TlsServer server = serve("127.0.0.1", 0);
        Http1Client client = connect(pki.admin(), server)) {
      for (int micros = 100; micros <= 3000; micros += 100) {
        Duration timeout = Duration.ofNanos(micros * 1000L);
        assertThat(peer(client, "GET")).contains("admin");
        assertThatThrownBy(() -> client.send("POST", "/silent", Headers.empty(), EMPTY, timeout))
            .isExactlyInstanceOf(HttpTimeoutException.class);
      }
    }
  }

  @Test
  void namesTheTimeoutOfASilentHandshake() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        var client =
            new Http1Client(
                pki.admin(),
                URI.create("https://127.0.0.1:" + silent.getLocalPort()),
                null,
                null)) {
      assertThatThrownBy(
              () -> client.send("GET", "/", Headers.empty(), EMPTY, Duration.ofSeconds(1)))
          .isInstanceOf(HttpConnectTimeoutException.class)
          .hasMessage("no response to the TLS handshake within 1 s");
    }
  }

  @Test
  void failsIfTheServerRejectsItsCertificate() throws Exception {
    try (TlsServer server = serve("127.0.0.1", 0);
        Http1Client rejected = connect(pki.untrusted(), server)) {
      assertThatThrownBy(() -> peer(rejected, "GET")).isInstanceOf(IOException.class);
    }
  }
}
