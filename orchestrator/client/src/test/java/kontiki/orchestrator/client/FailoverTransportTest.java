package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests failover with servers that are healthy, not ready or down. */
@Timeout(60)
class FailoverTransportTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  @TempDir private static Path folder;
  private static PkiDirectory pki;

  @BeforeAll
  static void makeCertificates() {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1"));
    pki = PkiDirectory.create(folder.resolve("pki"), plan, InstantSource.system());
  }

  /** A server that responds with its name, and never finishes a request for {@code /watch}. */
  private static final class Named implements AutoCloseable {
    final AtomicInteger readiness = new AtomicInteger(200);
    final CountDownLatch end = new CountDownLatch(1);
    final TlsServer server;

    Named(String name, int port) throws IOException {
      server =
          TlsServer.builder()
              .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .identity(
                  TlsIdentity.load(
                      pki.certificate(SET, "apiserver"),
                      pki.key(SET, "apiserver"),
                      pki.authority(SET)))
              .http(exchange -> {
                if (exchange.path().equals("/watch")) {
                  try (var body = exchange.stream(200, Headers.empty())) {
                    body.write(new byte[] {'1'});
                    body.flush();
                    end.await();
                  }
                  return;
                }
                int code = exchange.path().equals("/readyz") ? readiness.get() : 200;
                exchange.respond(code, Headers.empty(), name.getBytes(StandardCharsets.UTF_8));
              })
              .start();
    }

    int port() {
      return server.addresses().getFirst().getPort();
    }

    String url() {
      return "https://127.0.0.1:" + port();
    }

    @Override
    public void close() {
      end.countDown();
      server.close();
    }
  }

  private static KubeConfig config(Named... servers) throws IOException {
    List<String> urls = Stream.of(servers).map(Named::url).toList();
    return KubeConfig.of(
            "test",
            "admin",
            urls.getFirst(),
            Files.readString(pki.authority(SET)),
            Files.readString(pki.certificate(SET, "admin")),
            Files.readString(pki.key(SET, "admin")))
        .withServers(urls);
  }

  private static FailoverTransport towards(KubeConfig config) {
    HttpTransport first = HttpTransport.of(config.connection(), "test");
    return new FailoverTransport(config.servers(), first::towards);
  }

  private static String ask(ApiTransport transport) throws Exception {
    try (ApiTransport.Answer answer = transport.send(ApiRequest.get("/"))) {
      return new String(answer.body().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void requestsGoOnWhenAServerDiesAndReturnToItLater() throws Exception {
    int port;
    try (Named second = new Named("second", 0)) {
      FailoverTransport transport;
      try (Named first = new Named("first", 0)) {
        port = first.port();
        transport = towards(config(first, second));
        assertThat(ask(transport)).isEqualTo("first");
      }
      try (transport) {
        // A request in flight to the stopped server may fail once; later requests must not.
        try {
          assertThat(ask(transport)).isEqualTo("second");
        } catch (IOException broken) {
          assertThat(ask(transport)).isEqualTo("second");
        }
        transport.look();
        assertThat(ask(transport)).isEqualTo("second");
        try (Named again = new Named("again", port)) {
          assertThat(again.port()).isEqualTo(port);
          transport.look();
          assertThat(ask(transport)).isEqualTo("again");
        }
      }
    }
  }

  /** The server may no longer receive changes, so its watchers would see stale state forever. */
  @Test
  void streamsOfAServerThatIsNotReadyAnyMoreEnd() throws Exception {
    try (Named first = new Named("first", 0);
        Named second = new Named("second", 0);
        FailoverTransport transport = towards(config(first, second));
        ApiTransport.Answer watch = transport.send(ApiRequest.get("/watch"))) {
      InputStream body = watch.body();
      assertThat(body.read()).isEqualTo('1');
      first.readiness.set(500);
      transport.look();
      assertThat(transport.server()).as("one miss is not enough").isEqualTo(first.url());
      transport.look();
      assertThat(transport.server()).isEqualTo(second.url());
      assertThatThrownBy(body::read).isInstanceOf(IOException.class);
      assertThat(ask(transport)).isEqualTo("second");
    }
  }

  @Test
  void serversOfAFileAreFollowed() throws Exception {
    Path file = folder.resolve("followed");
    try (Named first = new Named("first", 0);
        Named second = new Named("second", 0)) {
      config(first).write(file);
      KubeConfig config = KubeConfig.load(file);
      KnownServers servers = config.servers();
      assertThat(servers.get()).containsExactly(URI.create(first.url()));
      Files.delete(file);
      assertThat(servers.get()).containsExactly(URI.create(first.url()));
      config(second, first).write(file);
      assertThat(servers.get()).containsExactly(URI.create(second.url()), URI.create(first.url()));
    }
  }

  @Test
  void aKubeconfigThatNamesNoOthersHasOneServer() {
    KubeConfig config = KubeConfig.of("c", "u", "https://10.0.0.1:6443", "CA", "CERT", "KEY");
    assertThat(config.servers().get()).isEmpty();
    assertThat(config.withServers(List.of("https://10.0.0.2:6443")).connection())
        .isEqualTo(config.connection());
  }
}
