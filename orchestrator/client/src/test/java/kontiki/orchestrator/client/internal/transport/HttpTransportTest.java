package kontiki.orchestrator.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpTransportTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  private static final int CALLERS = 50;

  @TempDir private Path directory;
  private PkiDirectory pki;

  @BeforeEach
  void createCertificates() throws Exception {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1"));
    pki = PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
  }

  /** The API server derives the field manager from the User-Agent. */
  @Test
  void sendsComponentNameAsUserAgent() throws Exception {
    HttpHandler names =
        exchange -> respond(exchange, exchange.headers().first("user-agent").orElse(""));
    try (TlsServer server = serve(names);
        ApiClient client = ApiClient.connect(config(server), "kube-scheduler")) {
      assertThat(get(client)).isEqualTo("kube-scheduler");
    }
  }

  /** Otherwise a thousand reconnecting informers would cause a thousand TLS handshakes. */
  @Test
  void concurrentRequestsShareOneConnection() throws Exception {
    Set<SocketAddress> connections = ConcurrentHashMap.newKeySet();
    HttpHandler counts =
        exchange -> {
          connections.add(exchange.remoteAddress());
          respond(exchange, "c");
        };
    try (TlsServer server = serve(counts);
        ApiClient client = ApiClient.unlimited(config(server), "kontiki-test");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> responses =
          threads.invokeAll(Collections.nCopies(CALLERS, () -> get(client)));
      for (Future<String> respond : responses) {
        assertThat(respond.get()).isEqualTo("c");
      }
    }
    assertThat(connections).hasSize(1);
  }

  private static String get(ApiClient client) {
    return client.resource(ConfigMap.class).inNamespace("n").get("c").getMetadata().getName();
  }

  private static void respond(HttpExchange exchange, String name) throws IOException {
    exchange.respond(
        200,
        Headers.of("content-type", "application/json"),
        "{\"metadata\":{\"name\":\"%s\"}}".formatted(name).getBytes(StandardCharsets.UTF_8));
  }

  private TlsServer serve(HttpHandler handler) throws Exception {
    return TlsServer.builder()
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .identity(
            TlsIdentity.load(
                pki.certificate(SET, "apiserver"),
                pki.key(SET, "apiserver"),
                pki.caCertificate(SET)))
        .http(handler)
        .start();
  }

  private KubeConfig config(TlsServer server) throws IOException {
    return KubeConfig.of(
        "test",
        "admin",
        "https://127.0.0.1:" + server.addresses().getFirst().getPort(),
        Files.readString(pki.caCertificate(SET)),
        Files.readString(pki.certificate(SET, "admin")),
        Files.readString(pki.key(SET, "admin")));
  }
}
