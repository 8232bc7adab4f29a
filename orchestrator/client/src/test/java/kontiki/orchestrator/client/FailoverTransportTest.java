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
import kontiki.orchestrator.client.internal.transport.FailoverTransport;
import kontiki.orchestrator.client.internal.transport.HttpTransport;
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

  @TempDir private static Path directory;
  private static PkiDirectory pki;

  @BeforeAll
  static void createCertificates() {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1"));
    pki = PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
  }

  /** A server that responds with its name, and never finishes a request for {@code /watch}. */
  private static final class NamedServer implements AutoCloseable {
    final AtomicInteger readiness = new AtomicInteger(200);
    final CountDownLatch end = new CountDownLatch(1);
    final TlsServer server;

    NamedServer(String name, int port) throws IOException {
      server =
          TlsServer.builder()
              .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .identity(
                  TlsIdentity.load(
                      pki.certificate(SET, "apiserver"),
                      pki.key(SET, "apiserver"),
                      pki.caCertificate(SET)))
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

  private static KubeConfig config(NamedServer... servers) throws IOException {
    List<String> urls = Stream.of(servers).map(NamedServer::url).toList();
    return KubeConfig.of(
            "test",
            "admin",
            urls.getFirst(),
            Files.readString(pki.caCertificate(SET)),
            Files.readString(pki.certificate(SET, "admin")),
            Files.readString(pki.key(SET, "admin")))
        .withServers(urls);
  }

  private static FailoverTransport transportTo(KubeConfig config) {
    HttpTransport first = new HttpTransport(ContextClient.of(config), "test");
    return new FailoverTransport(config.servers(), first::withServer);
  }

  private static String request(ApiTransport transport) throws Exception {
    try (ApiTransport.Answer response = transport.send(ApiRequest.get("/"))) {
      return new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void failsOverAndFailsBack() throws Exception {
    int port;
    try (NamedServer second = new NamedServer("second", 0)) {
      FailoverTransport transport;
      try (NamedServer first = new NamedServer("first", 0)) {
        port = first.port();
        transport = transportTo(config(first, second));
        assertThat(request(transport)).isEqualTo("first");
      }
      try (transport) {
        // A request in flight to the stopped server may fail once; later requests must not.
        try {
          assertThat(request(transport)).isEqualTo("second");
        } catch (IOException broken) {
          assertThat(request(transport)).isEqualTo("second");
        }
        transport.probeServers();
        assertThat(request(transport)).isEqualTo("second");
        try (NamedServer again = new NamedServer("again", port)) {
          assertThat(again.port()).isEqualTo(port);
          transport.probeServers();
          assertThat(request(transport)).isEqualTo("again");
        }
      }
    }
  }

  /** The server may no longer receive changes, so its watchers would see stale state forever. */
  @Test
  void closesStreamsToUnreadyServer() throws Exception {
    try (NamedServer first = new NamedServer("first", 0);
        NamedServer second = new NamedServer("second", 0);
        FailoverTransport transport = transportTo(config(first, second));
        ApiTransport.Answer watch = transport.send(ApiRequest.get("/watch"))) {
      InputStream body = watch.body();
      assertThat(body.read()).isEqualTo('1');
      first.readiness.set(500);
      transport.probeServers();
      assertThat(transport.server()).as("one failure is not enough").isEqualTo(first.url());
      transport.probeServers();
      assertThat(transport.server()).isEqualTo(second.url());
      assertThatThrownBy(body::read).isInstanceOf(IOException.class);
      assertThat(request(transport)).isEqualTo("second");
    }
  }

  @Test
  void reloadsServerListFromKubeconfig() throws Exception {
    Path file = directory.resolve("followed");
    try (NamedServer first = new NamedServer("first", 0);
        NamedServer second = new NamedServer("second", 0)) {
      config(first).write(file);
      KubeConfig config = KubeConfig.load(file);
      KubeConfigServerList servers = config.servers();
      assertThat(servers.get()).containsExactly(URI.create(first.url()));
      Files.delete(file);
      assertThat(servers.get()).containsExactly(URI.create(first.url()));
      config(second, first).write(file);
      assertThat(servers.get()).containsExactly(URI.create(second.url()), URI.create(first.url()));
    }
  }

  @Test
  void kubeconfigWithoutServerListUsesSingleServer() {
    KubeConfig config = KubeConfig.of("c", "u", "https://10.0.0.1:6443", "CA", "CERT", "KEY");
    assertThat(config.servers().get()).isEmpty();
    assertThat(config.withServers(List.of("https://10.0.0.2:6443")).connection())
        .isEqualTo(config.connection());
  }
}
