package kontiki.node.proxy.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.proxy.network.PodNetworkPlan.Peer;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WireGuardKeysTest {
  private static final String KEY = "A".repeat(43) + "=";
  private static final CertificateSet SET = CertificateSet.NODE;

  @TempDir private Path directory;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private PkiDirectory pki;
  private WireGuardKeys keys;
  private Peer peer;

  private PkiDirectory pki(String name) {
    ClusterPlan plan =
        ClusterPlan.of(List.of(), List.of(new ClusterPlan.NodePlan("n1", List.of())), List.of());
    return PkiDirectory.create(
        directory.resolve(name), plan, Set.of(SET), InstantSource.fixed(now));
  }

  @BeforeEach
  void verifyOnce() throws IOException {
    pki = pki("pki");
    keys =
        new WireGuardKeys(
            new WireGuardKeys.Identity(
                pki.certificate(SET, "n1"), pki.key(SET, "n1"), pki.caCertificate(SET)),
            annotation -> peer = new Peer("n1", "10.0.0.1", annotation),
            () -> now);
    keys.publish("n1", "", KEY);
    assertThat(keys.peerKeys(List.of(peer))).isEqualTo(Map.of(peer, KEY));
  }

  @Test
  void keyIsTrustedUntilItsCertificateExpires() throws IOException {
    now = now.plus(Duration.ofDays(1));
    assertThat(keys.peerKeys(List.of(peer))).isEqualTo(Map.of(peer, KEY));
    now = now.plus(Duration.ofDays(800));
    assertThat(keys.peerKeys(List.of(peer))).isEmpty();
  }

  @Test
  void anotherNodeCannotUseVerifiedSignature() throws IOException {
    assertThat(keys.peerKeys(List.of(peer, new Peer("n2", peer.address(), peer.key()))))
        .containsOnlyKeys(peer);
  }

  @Test
  void keyIsVerifiedAgainWhenCaChanges() throws IOException {
    Files.write(pki.caCertificate(SET), Files.readAllBytes(pki("other").caCertificate(SET)));
    assertThat(keys.peerKeys(List.of(peer))).isEmpty();
  }

  @Test
  void keyIsVerifiedAgainWhenCrlChanges() throws IOException {
    Files.write(Revocations.crlFile(pki.caCertificate(SET)), new byte[] {0x30, (byte) 0xff});
    assertThat(keys.peerKeys(List.of(peer))).as("a damaged CRL fails closed").isEmpty();
  }
}
