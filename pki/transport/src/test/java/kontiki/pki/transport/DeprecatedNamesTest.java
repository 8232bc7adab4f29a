package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Followers;
import kontiki.pki.ca.Holding;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the deprecated types that convert values to and from their replacements. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  private TestPki pki;

  @BeforeEach
  void createPki(@TempDir Path directory) {
    pki = TestPki.create(directory);
  }

  @Test
  void holdingChecksItsKeyAndNeverPrintsIt() throws IOException {
    Path certificate = pki.directory().certificate(SET, "admin");
    Holding holding = Holding.settled(certificate, pki.directory().key(SET, "admin"));
    assertThat(holding.isWhole()).isTrue();
    assertThat(holding.toString()).doesNotContain(holding.key().toString());
    assertThat(Holding.present(certificate, pki.directory().authorityKey(SET)).isWhole()).isFalse();
  }

  @Test
  void followersReportTheirExpiryTimes() throws IOException {
    Followers followers =
        new Followers() {
          @Override
          public void await(
              PkiDirectory directory, CertificateSet set, Consumer<String> progress) {}

          @Override
          public SortedMap<String, CertificateEnds> ends(PkiDirectory directory)
              throws IOException {
            return new TreeMap<>(Map.of("beta", CertificateEnds.of(directory)));
          }
        };
    CertificateExpiries expected = CertificateExpiries.of(pki.directory());
    assertThat(followers.expiries(pki.directory())).isEqualTo(Map.of("beta", expected));
    assertThat(CertificateEnds.parse("node/n1=5").text()).isEqualTo("node/n1=5");
  }

  @Test
  void clientsReachAServer() throws Exception {
    try (TlsServer server =
            TlsServer.builder()
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .identity(pki.server())
                .clientAuth(TlsServer.ClientAuth.OPTIONAL)
                .http(exchange -> exchange.respond(200, "ok"))
                .start();
        UnprovenClient insecure = new UnprovenClient();
        HttpsClient waived = HttpsClient.createTowards(pki.admin(), ServerProof.waived("other"))) {
      InetSocketAddress address = server.addresses().getFirst();
      assertThat(Reach.ask(pki.admin(), address, "/", TIMEOUT).body()).isEqualTo("ok");
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + address.getPort())).build();
      assertThat(insecure.send(request).statusCode()).isEqualTo(200);
      assertThat(waived.send(request).statusCode()).isEqualTo(200);
    }
  }

  @Test
  void reachReportsTheSameFailures() throws IOException {
    assertThat(ReachabilityProbe.FailureReason.values())
        .extracting(reason -> reason.name().replace("TIMEOUT", "SILENT"))
        .map(Reach.Obstacle::valueOf)
        .containsExactly(Reach.Obstacle.values());
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) socket.getLocalSocketAddress();
      assertThatThrownBy(() -> Reach.ask(pki.admin(), address, "/", Duration.ofMillis(200)))
          .isInstanceOfSatisfying(
              Reach.UnreachedException.class,
              failure -> assertThat(failure.obstacle()).isEqualTo(Reach.Obstacle.SILENT));
    }
  }
}
