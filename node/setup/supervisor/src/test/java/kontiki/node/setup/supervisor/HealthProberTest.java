package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how probe responses, and missing responses, are classified. */
class HealthProberTest {

  @TempDir private static Path directory;
  private static PkiDirectory pki;

  @BeforeAll
  static void createPki() {
    ClusterPlan plan =
        ClusterPlan.of(List.of(new ClusterPlan.Member("m1", List.of())), List.of(), List.of());
    pki = PkiDirectory.create(directory, plan, InstantSource.system());
  }

  private static TlsServer server(CertificateSet clients, int readyStatus, int liveStatus)
      throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(
            TlsIdentity.load(
                pki.certificate(CertificateSet.NODE, PkiDirectory.HEALTH),
                pki.key(CertificateSet.NODE, PkiDirectory.HEALTH),
                pki.caCertificate(clients)))
        .http(exchange -> respond(exchange, readyStatus, liveStatus))
        .start();
  }

  private static void respond(HttpExchange exchange, int readyStatus, int liveStatus) {
    boolean ready = exchange.path().equals("/readyz");
    exchange.respond(ready ? readyStatus : liveStatus, "[+]ping ok\n[-]sync failed: pods\n");
  }

  private static Outcome probe(int port) throws IOException {
    String server = "https://127.0.0.1:" + port;
    try (HealthProber prober = new HealthProber()) {
      return prober.probe(
          new HealthProbe.Https(
              new KubeconfigGenerator(pki, NetworkSpec.DEVELOPMENT).healthProbe(server),
              "/readyz",
              "/livez"));
    }
  }

  private static Outcome probeServer(CertificateSet clients, int readyStatus, int liveStatus)
      throws IOException {
    try (TlsServer server = server(clients, readyStatus, liveStatus)) {
      return probe(server.addresses().getFirst().getPort());
    }
  }

  @Test
  void readyServerIsHealthy() throws IOException {
    assertThat(probeServer(CertificateSet.NODE, 200, 200)).isInstanceOf(Outcome.Healthy.class);
  }

  @Test
  void liveButNotReadyServerIsUnready() throws IOException {
    assertThat(probeServer(CertificateSet.NODE, 500, 200))
        .isEqualTo(new Outcome.Unready("/readyz returned 500: sync failed: pods"));
  }

  @Test
  void failedLivenessCheckIsUnresponsive() throws IOException {
    assertThat(probeServer(CertificateSet.NODE, 500, 500)).isInstanceOf(Outcome.Unresponsive.class);
  }

  /** Otherwise an expired supervisor certificate would get every component killed. */
  @Test
  void serverThatRejectsCertificateIsAlive() throws IOException {
    assertThat(probeServer(CertificateSet.STORE_PEER, 200, 200))
        .isInstanceOf(Outcome.Unready.class);
  }

  @Test
  void serverThatNeverRespondsIsUnresponsive() throws IOException {
    try (ServerSocket hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(probe(hung.getLocalPort()))
          .isEqualTo(new Outcome.Unresponsive("/readyz: no response within 3 s"));
    }
  }

  @Test
  void closedPortIsUnresponsive() throws IOException {
    int port;
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = closed.getLocalPort();
    }
    assertThat(probe(port)).isInstanceOf(Outcome.Unresponsive.class);
  }
}
