package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the comparison of a peer's address with the SANs of its certificate. */
class PeerAddressTest {
  private static final CertificateSet PEER = CertificateSet.STORE_PEER;
  private static final String TLS =
      "--peer-cert-file $DIR/pki/store-peer/m1.crt --peer-key-file $DIR/pki/store-peer/m1.key"
          + " --peer-trusted-ca-file $DIR/pki/store-peer/ca.crt --peer-client-cert-auth ";
  private static final String MEMBER = FlagCluster.member(1, "https://127.0.0.1:$4") + TLS;
  private static final String SKIP = "--peer-skip-client-san-verification";

  @TempDir Path directory;
  private FlagCluster cluster;
  private PkiDirectory pki;

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new FlagCluster(directory);
    pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(List.of(new ClusterPlan.Member("m1", List.of())), List.of(), List.of()),
            EnumSet.of(PEER),
            InstantSource.system());
  }

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  void admitsSamePeersAsEtcd() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "etcd is not installed (etcd-server)");
    cluster.startAll(MEMBER);
    String[] flags = cluster.expand(TLS + "--listen-peer-urls https://127.0.0.1:$5").split(" ");
    byte[] request = "GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8);
    Map<String, Boolean> expected =
        Map.of(
            "",
            true,
            "URI:spiffe://test/m2",
            true,
            "IP:127.0.0.1",
            true,
            "IP:127.0.0.9",
            false,
            "IP:::1",
            false,
            "IP:127.0.0.9,IP:127.0.0.1",
            true,
            "DNS:localhost",
            true,
            "IP:127.0.0.9,DNS:localhost",
            true,
            "DNS:*.test",
            false);
    try (RealEtcd _ = RealEtcd.start(directory, flags)) {
      for (var sans : expected.entrySet()) {
        assertThat(isAdmitted(sans.getKey(), "127.0.0.1"))
            .as(sans.getKey())
            .isEqualTo(responds(5, "127.0.0.1", request))
            .isEqualTo(sans.getValue());
      }
    }
    assertThat(isAdmitted("DNS:localhost", "127.0.0.2")).isFalse();
    assertThat(cluster.warnings())
        .anyMatch(line -> line.startsWith("rejected a peer") && line.contains(SKIP));
  }

  @Test
  void flagTurnsCheckOff() throws Exception {
    cluster.startAll(MEMBER + SKIP);
    assertThat(isAdmitted("IP:127.0.0.9", "127.0.0.1")).isTrue();
  }

  @Test
  void upgradedMemberOnlyWarnsUntilFlagIsFalse() throws Exception {
    cluster.startAll(MEMBER);
    cluster.stopAll();
    Path identity = directory.resolve("m1/member/identity");
    Files.write(identity, Files.readAllLines(identity).subList(0, 3));
    cluster.startAll(MEMBER);
    assertThat(isAdmitted("IP:127.0.0.9", "127.0.0.1")).isTrue();
    TestCluster.await(
        "a warning",
        () -> cluster.warnings().stream().anyMatch(line -> line.startsWith("accepted a peer")));
    cluster.stopAll();
    cluster.startAll(MEMBER + SKIP + "=false");
    assertThat(isAdmitted("IP:127.0.0.9", "127.0.0.1")).isFalse();
  }

  /** Sends a frame of an unknown type, to which an admitted peer gets an error response. */
  private boolean isAdmitted(String sans, String source) throws Exception {
    OpensslClientCertificates.issue(pki, PEER, "other", "/CN=other", sans);
    return responds(4, source, ByteBuffer.allocate(13).putInt(9).put((byte) 99).putLong(1).array());
  }

  private boolean responds(int port, String source, byte[] request) throws Exception {
    TlsIdentity identity =
        TlsIdentity.load(
            pki.certificate(PEER, "other"), pki.key(PEER, "other"), pki.caCertificate(PEER));
    try (Socket socket =
        identity
            .sslContext()
            .getSocketFactory()
            .createSocket("127.0.0.1", cluster.port(port), InetAddress.ofLiteral(source), 0)) {
      socket.setSoTimeout((int) TestCluster.TIMEOUT.toMillis());
      socket.getOutputStream().write(request);
      return socket.getInputStream().read() >= 0;
    } catch (SocketException | SSLException closed) {
      return false;
    }
  }
}
