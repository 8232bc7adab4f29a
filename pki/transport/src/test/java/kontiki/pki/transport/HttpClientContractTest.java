package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLHandshakeException;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.transport.Http2Client.Response;
import kontiki.pki.transport.HttpClientKind.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What every HTTP client must do. {@link DeadPeerTest} checks that each one also notices a host
 * that no longer responds, which needs a network namespace.
 */
@Timeout(60)
class HttpClientContractTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final CertificateSet SET = CertificateSet.API_SERVER;
  private static final byte[] EMPTY = {};

  @TempDir static Path directory;
  private static TestPki pki;

  private final CountDownLatch finish = new CountDownLatch(1);
  private final Semaphore closedStreams = new Semaphore(0);
  private final AtomicInteger requests = new AtomicInteger();
  private TlsServer server;

  @BeforeAll
  static void createCertificates() {
    pki = TestPki.create(directory.resolve("pki"));
  }

  @BeforeEach
  void startServer() throws IOException {
    server = serve("127.0.0.1", 0);
  }

  @AfterEach
  void stopServer() {
    finish.countDown();
    server.close();
  }

  private void handle(HttpExchange exchange) throws IOException, InterruptedException {
    requests.incrementAndGet();
    switch (exchange.path()) {
      case "/echo" -> {
        Headers.Builder headers = Headers.builder();
        exchange.headers().all("x-group").forEach(group -> headers.add("x-seen", group));
        exchange.respond(201, headers.build(), exchange.body().readAllBytes());
      }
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
      case "/cut-body" -> {
        exchange.stream(200, Headers.empty());
        exchange.abort();
      }
      case "/no-response" -> exchange.abort();
      case "/redirect" -> exchange.respond(307, Headers.of("location", "/"), EMPTY);
      case "/user" ->
          exchange.respond(
              200, exchange.peerCertificates().getFirst().getSubjectX500Principal().getName());
      default -> exchange.respond(200, "ok");
    }
  }

  private TlsServer serve(String host, int port) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(host, port))
        .identity(pki.server())
        .clientAuth(TlsServer.ClientAuth.OPTIONAL)
        .limits(TransportLimits.DEFAULT.withDrain(Duration.ofMillis(50)))
        .http(this::handle)
        .start();
  }

  private static URI url(TlsServer of) {
    InetSocketAddress address = of.addresses().getFirst();
    return URI.create("https://" + address.getHostString() + ":" + address.getPort());
  }

  private Client connect(HttpClientKind kind) throws IOException {
    return kind.connect(pki.admin(), url(server), null);
  }

  private static Response send(Client client, String method, String path) throws Exception {
    return client.sender().send(method, path, Headers.empty(), EMPTY, TIMEOUT);
  }

  private static String get(Client client, String path) throws Exception {
    try (InputStream body = send(client, "GET", path).body()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  @ParameterizedTest
  @EnumSource
  void keepsALargeBodyAndRepeatedHeadersInBothDirections(HttpClientKind kind) throws Exception {
    byte[] body = new byte[3 << 20];
    new Random(1).nextBytes(body);
    Headers groups = Headers.of("X-Group", "b", "x-group", "a, c", "x-group", "b");
    try (Client client = connect(kind)) {
      Response response = client.sender().send("PUT", "/echo", groups, body, TIMEOUT);

      assertThat(response.status()).isEqualTo(201);
      assertThat(response.headers().all("X-Seen")).containsExactly("b", "a, c", "b");
      assertThat(response.body().readAllBytes()).isEqualTo(body);
    }
  }

  @ParameterizedTest
  @EnumSource
  void followsNoRedirect(HttpClientKind kind) throws Exception {
    try (Client client = connect(kind)) {
      assertThat(send(client, "GET", "/redirect").status()).isEqualTo(307);
      assertThat(requests).hasValue(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void timeoutCancelsOnlyItsOwnRequest(HttpClientKind kind) throws Exception {
    try (Client client = connect(kind)) {
      InputStream watch = send(client, "GET", "/watch").body();
      assertThat(get(client, "/")).isEqualTo("ok");
      Duration timeout = Duration.ofMillis(200);

      assertThatThrownBy(
              () -> client.sender().send("POST", "/silent", Headers.empty(), EMPTY, timeout))
          .isInstanceOf(HttpTimeoutException.class);

      assertThat(get(client, "/")).isEqualTo("ok");
      finish.countDown();
      assertThat(watch).hasContent("end");
    }
  }

  @ParameterizedTest
  @EnumSource
  void timeoutDoesNotApplyToTheBodyOfAWatch(HttpClientKind kind) throws Exception {
    Duration timeout = Duration.ofSeconds(2);
    try (Client client = connect(kind)) {
      assertThat(get(client, "/")).isEqualTo("ok");
      Response watch = client.sender().send("GET", "/watch", Headers.empty(), EMPTY, timeout);

      // When this later request has timed out, the timeout of the watch has passed too.
      assertThatThrownBy(
              () -> client.sender().send("POST", "/silent", Headers.empty(), EMPTY, timeout))
          .isInstanceOf(HttpTimeoutException.class);

      finish.countDown();
      assertThat(watch.body()).hasContent("end");
    }
  }

  @ParameterizedTest
  @EnumSource
  void timeoutAppliesToTheHandshake(HttpClientKind kind) throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Client client =
            kind.connect(
                pki.admin(), URI.create("https://127.0.0.1:" + silent.getLocalPort()), null)) {
      Duration timeout = Duration.ofMillis(200);
      assertThatThrownBy(() -> client.sender().send("GET", "/", Headers.empty(), EMPTY, timeout))
          .isInstanceOf(HttpTimeoutException.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void closingABodyCancelsTheRequestOnTheServer(HttpClientKind kind) throws Exception {
    try (Client client = connect(kind)) {
      send(client, "GET", "/watch").body().close();

      assertThat(closedStreams.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
      assertThat(get(client, "/")).isEqualTo("ok");
    }
  }

  @ParameterizedTest
  @EnumSource
  void interruptAndCloseMakeAReadFail(HttpClientKind kind) throws Exception {
    InputStream watch;
    try (Client client = connect(kind)) {
      InputStream interrupted = send(client, "GET", "/watch").body();
      Thread.currentThread().interrupt();
      assertThatThrownBy(interrupted::read).isInstanceOf(IOException.class);
      assertThat(Thread.interrupted()).isTrue();
      watch = send(client, "GET", "/watch").body();
    }
    assertThatThrownBy(watch::read).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @EnumSource
  void closedClientSendsNothing(HttpClientKind kind) throws Exception {
    Client client = connect(kind);
    assertThat(get(client, "/")).isEqualTo("ok");
    client.close();

    assertThatThrownBy(() -> get(client, "/")).isInstanceOf(IOException.class);
    assertThat(requests).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource
  void incompleteBodyIsAnError(HttpClientKind kind) throws Exception {
    try (Client client = connect(kind)) {
      assertThatThrownBy(() -> get(client, "/cut-body")).isInstanceOf(IOException.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void doesNotRepeatAWriteThatGotNoResponse(HttpClientKind kind) throws Exception {
    try (Client client = connect(kind)) {
      assertThat(get(client, "/")).isEqualTo("ok");

      assertThatThrownBy(() -> send(client, "POST", "/no-response"))
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(ConnectException.class);
      assertThat(requests).hasValue(2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void reconnectsAfterTheServerRestarts(HttpClientKind kind) throws Exception {
    int port = url(server).getPort();
    try (Client client = connect(kind)) {
      InputStream watch = send(client, "GET", "/watch").body();
      server.close();

      assertThatThrownBy(watch::read).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> get(client, "/")).isInstanceOf(ConnectException.class);
      server = serve("127.0.0.1", port);
      assertThat(get(client, "/")).isEqualTo("ok");
    }
  }

  /** The JDK's client loses this thread after an error, as when the host has no PID left. */
  @ParameterizedTest
  @EnumSource(names = {"JDK", "JDK_HTTP1", "INSECURE"})
  void worksAfterItsSelectorThreadHasExited(HttpClientKind kind) throws Exception {
    Set<Thread> earlier = Thread.getAllStackTraces().keySet();
    try (Client client = connect(kind)) {
      assertThat(get(client, "/")).isEqualTo("ok");
      List<Thread> selectors =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().endsWith("SelectorManager"))
              .filter(thread -> !earlier.contains(thread))
              .toList();
      assertThat(selectors).hasSize(1);
      selectors.getFirst().interrupt();
      selectors.getFirst().join();

      assertThat(get(client, "/")).isEqualTo("ok");
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "HTTP2")
  void connectsThroughAProxy(HttpClientKind kind) throws Exception {
    try (var proxy = new ConnectProxy(200);
        Client client = kind.connect(pki.admin(), url(server), proxy.url())) {
      assertThat(get(client, "/")).isEqualTo("ok");
      assertThat(proxy.requests())
          .containsExactly("CONNECT " + url(server).getAuthority() + " HTTP/1.1");
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "HTTP2")
  void doesNotConnectDirectlyIfTheProxyRefuses(HttpClientKind kind) throws Exception {
    try (var proxy = new ConnectProxy(407);
        Client client = kind.connect(pki.admin(), url(server), proxy.url())) {
      assertThatThrownBy(() -> get(client, "/"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(kind.sharesItsRoute() ? "502" : "407");
      assertThat(requests).hasValue(0);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "INSECURE")
  void verifiesTheCaAndTheHostName(HttpClientKind kind) throws Exception {
    TlsIdentity ofOtherCa = pki.identity(CertificateSet.STORE_CLIENT, "kv");
    try (TlsServer otherHost = serve("127.0.0.9", 0);
        Client wrongHost = kind.connect(pki.admin(), url(otherHost), null);
        Client wrongCa = kind.connect(ofOtherCa, url(server), null)) {
      assertThatThrownBy(() -> get(wrongHost, "/"))
          .isInstanceOf(SSLHandshakeException.class)
          .hasMessageContaining("127.0.0.9");
      assertThatThrownBy(() -> get(wrongCa, "/"))
          .isInstanceOf(SSLHandshakeException.class)
          .hasMessageContaining("not trusted");
      assertThat(requests).hasValue(0);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "INSECURE")
  void usesARenewedCertificateAndKeepsOpenStreams(HttpClientKind kind, @TempDir Path files)
      throws Exception {
    Path chain = Files.copy(pki.directory().certificate(SET, "admin"), files.resolve("c.crt"));
    Path key = Files.copy(pki.directory().key(SET, "admin"), files.resolve("c.key"));
    TlsIdentity identity = TlsIdentity.load(chain, key, pki.directory().caCertificate(SET));
    try (Client client = kind.connect(identity, url(server), null)) {
      InputStream watch = send(client, "GET", "/watch").body();
      assertThat(get(client, "/user")).contains("admin");
      Files.copy(pki.directory().certificate(SET, "scheduler"), chain, REPLACE_EXISTING);
      Files.copy(pki.directory().key(SET, "scheduler"), key, REPLACE_EXISTING);
      assertThat(identity.reload()).isTrue();

      assertThat(get(client, "/user")).contains("scheduler");
      finish.countDown();
      assertThat(watch).hasContent("end");
    }
  }
}
