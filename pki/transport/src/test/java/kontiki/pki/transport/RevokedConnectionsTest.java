package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import kontiki.base.time.Poller;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What happens to open connections when their peer loses its access. */
@Timeout(60)
class RevokedConnectionsTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final EchoService echo = new EchoService();
  private final Semaphore closedStreams = new Semaphore(0);
  private final CountDownLatch finish = new CountDownLatch(1);

  @TempDir Path tempDir;
  private TestPki pki;
  private TlsIdentity eve;
  private TlsServer server;
  private URI uri;

  @BeforeEach
  void start() throws IOException {
    pki = TestPki.create(tempDir.resolve("pki"));
    run("issue", "apiserver", "eve", "--out=" + tempDir);
    eve =
        TlsIdentity.load(
            tempDir.resolve("eve.crt"),
            tempDir.resolve("eve.key"),
            pki.directory().caCertificate(SET));
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(pki.server())
            .http(this::handle)
            .grpc(List.of(echo.definition()))
            .start();
    uri = URI.create("https://localhost:" + server.addresses().getFirst().getPort());
  }

  @AfterEach
  void stop() {
    finish.countDown();
    server.close();
  }

  private void handle(HttpExchange exchange) throws IOException, InterruptedException {
    switch (exchange.path()) {
      case "/watch" -> {
        exchange.onClose(closedStreams::release);
        try (ResponseBody body = exchange.stream(200, Headers.empty())) {
          finish.await();
          body.write('.');
        }
      }
      case "/exec" -> {
        exchange.onClose(closedStreams::release);
        Duplex duplex = exchange.upgrade(Headers.empty());
        for (int next = duplex.in().read(); next >= 0; next = duplex.in().read()) {
          duplex.out().write(next);
          duplex.out().flush();
        }
      }
      default -> exchange.respond(200, "ok");
    }
  }

  private void run(String... words) {
    String[] all = Arrays.copyOf(words, words.length + 1);
    all[words.length] = "--dir=" + pki.directory().root();
    assertThat(new CommandLine(new PkiCommand()).execute(all)).isZero();
  }

  private static InputStream get(Http2Client client, String path) throws Exception {
    return client.send("GET", path, Headers.empty(), new byte[0], TIMEOUT).body();
  }

  private UpgradedConnection exec(HttpsClient client) throws IOException {
    return client.upgrade(
        new UpgradedConnection.Request(
            "GET", uri.resolve("/exec"), Headers.of("connection", "upgrade", "upgrade", "echo")));
  }

  private static void assertEchoes(UpgradedConnection connection) throws IOException {
    connection.out().write(7);
    connection.out().flush();
    assertThat(connection.in().read()).isEqualTo(7);
  }

  /** Returns a copy that does not reload, like a client that keeps its connection on purpose. */
  private TlsIdentity frozenEve() throws IOException {
    return TlsIdentity.ofPem(
        Files.readString(tempDir.resolve("eve.crt")),
        Files.readString(tempDir.resolve("eve.key")),
        Files.readString(pki.directory().caCertificate(SET)));
  }

  /** No new handshake makes the server read its files, and the clients send nothing. */
  @Test
  void closesEveryKindOfStreamOfTheRevokedClientOnly() throws Exception {
    ManagedChannel grpc = GrpcChannels.open(List.of(uri), eve);
    try (Http1Client http1 = new Http1Client(eve, uri, null, null);
        Http2Client http2 = new Http2Client(eve, uri);
        HttpsClient https = HttpsClient.create(eve);
        HttpsClient admin = HttpsClient.create(pki.admin());
        UpgradedConnection revoked = exec(https);
        UpgradedConnection other = exec(admin)) {
      InputStream watch1 =
          http1.send("GET", "/watch", Headers.empty(), new byte[0], TIMEOUT).body();
      InputStream watch2 = get(http2, "/watch");
      var call =
          ClientCalls.futureUnaryCall(
              grpc.newCall(EchoService.NEVER, CallOptions.DEFAULT), new byte[0]);
      assertThat(echo.events.take()).isEqualTo("started");
      assertEchoes(revoked);

      run("revoke", "apiserver/eve");

      closedStreams.acquire(3);
      assertThat(echo.events.take()).isEqualTo("cancelled");
      assertThatThrownBy(watch1::read).isInstanceOf(IOException.class);
      assertThatThrownBy(watch2::read).isInstanceOf(IOException.class);
      assertThatThrownBy(call::get).hasMessageContaining("UNAVAILABLE");
      assertThat(Poller.until(TIMEOUT, () -> server.connections() == 1)).isTrue();
      assertEchoes(other);
    } finally {
      grpc.shutdownNow();
    }
  }

  @Test
  void closesAResumedSessionAndDoesNotResumeItAgain() throws Exception {
    SSLContext context = frozenEve().sslContext();
    try (SSLSocket first = connect(context);
        SSLSocket resumed = connect(context)) {
      assertThat(resumed.getSession().getCreationTime())
          .isEqualTo(first.getSession().getCreationTime());
      run("revoke", "apiserver/eve");
      closedStreams.acquire(2);
      assertThatThrownBy(() -> connect(context)).isInstanceOf(IOException.class);
    }
  }

  /** Starts a watch. Reading its first byte also reads the session ticket. */
  private SSLSocket connect(SSLContext context) throws IOException {
    var socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", uri.getPort());
    socket.getOutputStream().write("GET /watch HTTP/1.1\r\nhost: a\r\n\r\n".getBytes(UTF_8));
    if (socket.getInputStream().read() < 0) {
      throw new IOException("closed without a response");
    }
    return socket;
  }

  @Test
  void revokesWhileTheServersNewCertificateIsUnusable() throws Exception {
    try (Http2Client client = new Http2Client(eve, uri)) {
      InputStream watch = get(client, "/watch");
      Files.writeString(pki.directory().certificate(SET, "apiserver"), "not PEM");
      run("revoke", "apiserver/eve");
      assertThatThrownBy(watch::read).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> get(client, "/")).isInstanceOf(IOException.class);
    }
  }

  /** A CA rotation must not interrupt streams, but must lock out the old CA's clients. */
  @Test
  void clientOfARemovedCaKeepsItsStreamsAndStartsNoRequest() throws Exception {
    try (Http2Client http2 = new Http2Client(frozenEve(), uri);
        Http1Client http1 = new Http1Client(frozenEve(), uri, null, null);
        HttpsClient https = HttpsClient.create(frozenEve());
        UpgradedConnection exec = exec(https)) {
      InputStream watch = get(http2, "/watch");
      assertThat(http1.send("GET", "/", Headers.empty(), new byte[0], TIMEOUT).body())
          .hasContent("ok");
      Path otherCa = pki.directory().caCertificate(CertificateSet.NODE);
      Files.copy(otherCa, pki.directory().caCertificate(SET), REPLACE_EXISTING);

      assertThat(Poller.until(TIMEOUT, () -> server.connections() == 2)).isTrue();
      assertThatThrownBy(
              () -> {
                while (true) {
                  get(http2, "/").close();
                }
              })
          .isInstanceOf(IOException.class);
      assertEchoes(exec);
      finish.countDown();
      assertThat(watch).hasContent(".");
    }
  }

  /** Each side trusts a copy of the CA, and only one side gets the CRL. */
  @Test
  void eitherRaftPeerClosesTheConnectionToARevokedPeer() throws Exception {
    Path copy = Files.copy(pki.directory().caCertificate(SET), tempDir.resolve("copy.crt"));
    Path certificate = pki.directory().certificate(SET, "apiserver");
    TlsIdentity unaware =
        TlsIdentity.load(certificate, pki.directory().key(SET, "apiserver"), copy);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    FrameHandler handler =
        new FrameHandler() {
          @Override
          public void received(FrameConnection connection, byte[] frame) {
            events.add("frame");
          }

          @Override
          public void closed(FrameConnection connection) {
            events.add("closed");
          }
        };
    var any = List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try (FrameServer checking = FrameServer.start("in", any, pki.server(), 100, handler);
        FrameServer revoked = FrameServer.start("in", any, unaware, 100, handler);
        FrameClient fromEve = new FrameClient("out", frozenEve(), 100, TIMEOUT, TIMEOUT);
        FrameClient fromAdmin = new FrameClient("out", pki.admin(), 100, TIMEOUT, TIMEOUT)) {
      fromEve.connect("localhost", checking.address().getPort(), handler).get().send(new byte[1]);
      fromAdmin.connect("localhost", revoked.address().getPort(), handler).get().send(new byte[1]);
      assertThat(List.of(events.take(), events.take())).containsOnly("frame");
      run("revoke", "apiserver/eve", certificate.toString());
      for (int end = 0; end < 4; end++) {
        assertThat(events.take()).isEqualTo("closed");
      }
    }
  }
}
