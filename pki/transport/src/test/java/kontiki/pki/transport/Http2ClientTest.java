package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class Http2ClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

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
      case "/echo" ->
          exchange.respond(
              201,
              Headers.of("x-name", exchange.header("x-name").orElse("")),
              exchange.body().readAllBytes());
      case "/watch" -> {
        exchange.onClose(closedStreams::release);
        ResponseBody body = exchange.stream(200, Headers.empty());
        finish.await();
        body.write("end".getBytes(UTF_8));
      }
      case "/silent" -> {
        exchange.onClose(closedStreams::release);
        finish.await();
      }
      default -> exchange.respond(200, exchange.remoteAddress().toString());
    }
  }

  private TlsServer serve(String host, int port, TransportLimits limits) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(host, port))
        .identity(pki.server())
        .limits(limits.withDrain(Duration.ofMillis(50)))
        .http(this::handle)
        .start();
  }

  private TlsServer serve() throws IOException {
    return serve("127.0.0.1", 0, TransportLimits.DEFAULT);
  }

  private static Http2Client connect(TlsIdentity identity, TlsServer server) {
    InetSocketAddress address = server.addresses().getFirst();
    return new Http2Client(
        identity, URI.create("https://" + address.getHostString() + ":" + address.getPort()));
  }

  private static InputStream open(Http2Client client, String path) throws Exception {
    return client.send("GET", path, Headers.empty(), new byte[0], TIMEOUT).body();
  }

  private static String get(Http2Client client, String path) throws Exception {
    return new String(open(client, path).readAllBytes(), UTF_8);
  }

  @Test
  void unreadResponsesDoNotBlockOthers() throws Exception {
    byte[] body = new byte[3 << 20];
    new Random(1).nextBytes(body);
    try (TlsServer server = serve();
        Http2Client client = connect(pki.admin(), server)) {
      for (int i = 0; i < 8; i++) {
        client.send("PUT", "/echo", Headers.empty(), body, TIMEOUT);
      }
      var response = client.send("PUT", "/echo", Headers.of("X-Name", "a b"), body, TIMEOUT);

      assertThat(response.status()).isEqualTo(201);
      assertThat(response.headers().first("X-Name")).contains("a b");
      assertThat(response.body().readAllBytes()).isEqualTo(body);
      assertThat(server.connections()).isEqualTo(1);
    }
  }

  @Test
  void opensAnotherConnectionOnlyAtTheStreamLimit() throws Exception {
    try (TlsServer server =
            serve("127.0.0.1", 0, TransportLimits.DEFAULT.withStreamsPerConnection(3));
        Http2Client client = connect(pki.admin(), server)) {
      for (int i = 0; i < 7; i++) {
        open(client, "/watch");
      }
      assertThat(server.connections()).isEqualTo(3);
    }
  }

  @Test
  void timeoutInterruptAndCloseCancelOnlyTheirOwnRequest() throws Exception {
    try (TlsServer server = serve();
        Http2Client client = connect(pki.admin(), server)) {
      String address = get(client, "/address");
      assertThatThrownBy(() ->
              client.send("GET", "/silent", Headers.empty(), new byte[0], Duration.ofMillis(50)))
          .isInstanceOf(HttpTimeoutException.class);
      InputStream interrupted = open(client, "/watch");
      Thread.currentThread().interrupt();
      assertThatThrownBy(interrupted::read).isInstanceOf(IOException.class);
      assertThat(Thread.interrupted()).isTrue();
      open(client, "/watch").close();

      assertThat(closedStreams.tryAcquire(3, 30, TimeUnit.SECONDS)).isTrue();
      assertThat(get(client, "/address")).isEqualTo(address);
    }
  }

  @Test
  void saysWhyARequestFailed() throws Exception {
    try (TlsServer server = serve();
        Http2Client rejected = connect(pki.untrusted(), server)) {
      assertThatThrownBy(() -> get(rejected, "/")).isInstanceOf(SSLHandshakeException.class);
      InputStream watch;
      try (Http2Client client = connect(pki.admin(), server)) {
        watch = open(client, "/watch");
      }
      assertThatThrownBy(watch::read).hasMessageContaining("the client is closed");
    }
  }

  @Test
  void reportsAServerWithoutHttp2() throws Exception {
    assertThatThrownBy(() -> getFromSilentServer("http/1.1"))
        .isInstanceOf(Http2Client.Http2UnsupportedException.class);
  }

  @Test
  void closesAConnectionThatIgnoresPings() {
    assertThatThrownBy(() -> getFromSilentServer("h2"))
        .hasMessageContaining("did not respond to a ping");
  }

  /** The server sends an empty SETTINGS frame and then only reads. */
  private static void getFromSilentServer(String protocol) throws Exception {
    var factory = pki.server().sslContext().getServerSocketFactory();
    try (var listener =
            (SSLServerSocket) factory.createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        Http2Client client =
            new Http2Client(
                pki.admin(),
                URI.create("https://127.0.0.1:" + listener.getLocalPort()),
                Duration.ofMillis(500))) {
      SSLParameters parameters = listener.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {protocol});
      listener.setSSLParameters(parameters);
      Thread.startVirtualThread(
          new FutureTask<>(() -> {
            try (var socket = listener.accept()) {
              socket.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
              return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
          }));
      get(client, "/");
    }
  }
}
