package kontiki.node.proxy.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.ReachabilityProbe;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Probes nodes on loopback addresses, with real node-to-node certificates. */
@Timeout(60)
class NodeConnectivityProberTest {
  private static final ConnectivityProbeTarget LOCAL =
      new ConnectivityProbeTarget("n1", "127.0.0.1");
  private static final ConnectivityProbeTarget OTHER =
      new ConnectivityProbeTarget("n2", "127.0.0.2");

  @TempDir Path dir;
  private PkiDirectory pki;
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final List<ConnectivityProbeTarget> nodes = new ArrayList<>(List.of(LOCAL, OTHER));

  @BeforeEach
  void createCertificates() {
    ClusterPlan plan =
        ClusterPlan.of(
            List.of(new ClusterPlan.Member("m1", List.of())),
            List.of(
                new ClusterPlan.NodePlan("n1", List.of("127.0.0.1")),
                new ClusterPlan.NodePlan("n2", List.of("127.0.0.2"))),
            List.of());
    pki = PkiDirectory.create(dir.resolve("pki"), plan, InstantSource.system());
  }

  private TlsIdentity identity(CertificateSet set, String name) {
    return TlsIdentity.load(pki.certificate(set, name), pki.key(set, name), pki.caCertificate(set));
  }

  /** Starts the other node, on a free port or on its previous one. */
  private TlsServer other(CertificateSet set, int port) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(OTHER.address(), port))
        .identity(identity(set, "n2"))
        .http(exchange -> exchange.respond(200, "ok"))
        .start();
  }

  private NodeConnectivityProber watch(int port) {
    return new NodeConnectivityProber(
        LOCAL.name(),
        () -> nodes,
        port,
        () -> Optional.of(identity(CertificateSet.NODE, "n1")),
        InstantSource.system(),
        registry);
  }

  private String metrics() throws IOException {
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(page, registry.scrape());
    return page.toString(StandardCharsets.UTF_8);
  }

  private static void assertFailure(NodeConnectivityProber watch, FailureReason expected) {
    assertThat(watch.results())
        .singleElement()
        .satisfies(sight -> assertThat(sight.failure()).as(sight.detail()).contains(expected));
  }

  @Test
  void tracksReachableThenRefusingThenRemovedNode() throws Exception {
    int port;
    NodeConnectivityProber watch;
    try (TlsServer server = other(CertificateSet.NODE, 0)) {
      port = server.addresses().getFirst().getPort();
      watch = watch(port);
      watch.probeAll();
      NodeProbeResult sight = watch.results().getFirst();
      assertThat(sight.failure()).as(sight.detail()).isEmpty();
      assertThat(sight.peer()).isEqualTo(OTHER);
      assertThat(sight.roundTrip()).isPositive().isLessThan(NodeConnectivityProber.PROBE_TIMEOUT);
      assertThat(metrics())
          .contains("kontiki_node_reached{to=\"n2\"} 1.0")
          .contains("kontiki_node_round_trip_seconds_count{to=\"n2\"} 1");
    }
    watch.probeAll();
    assertFailure(watch, FailureReason.REFUSED);
    assertThat(metrics())
        .contains("kontiki_node_reached{to=\"n2\"} 0.0")
        .contains("kontiki_node_unreached_total{to=\"n2\"} 1.0");

    nodes.remove(OTHER);
    watch.probeAll();
    assertThat(watch.results()).isEmpty();
    assertThat(metrics()).doesNotContain("n2");
  }

  @Test
  void rejectsCertificateFromAnotherCa() throws Exception {
    try (TlsServer server = other(CertificateSet.API_SERVER_NODE, 0)) {
      NodeConnectivityProber watch = watch(server.addresses().getFirst().getPort());
      watch.probeAll();
      assertFailure(watch, FailureReason.CERTIFICATE);
    }
  }

  @Test
  void servesProbeResultsUnchanged() throws Exception {
    NodeConnectivityProber watch;
    try (TlsServer server = other(CertificateSet.NODE, 0)) {
      watch = watch(server.addresses().getFirst().getPort());
    }
    watch.probeAll();
    try (TlsServer server =
        TlsServer.builder()
            .listen(new InetSocketAddress(LOCAL.address(), 0))
            .identity(identity(CertificateSet.NODE, "n1"))
            .http(watch::serveResults)
            .start()) {
      ReachabilityProbe.Response response =
          ReachabilityProbe.get(
              identity(CertificateSet.NODE, "n2"),
              server.addresses().getFirst(),
              NodeConnectivityProber.PATH,
              NodeConnectivityProber.PROBE_TIMEOUT);
      assertThat(NodeProbeResult.of(Json.parseObject(response.body())))
          .isEqualTo(watch.results())
          .hasSize(1);
    }
  }
}
