package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which signatures are accepted. */
class SignedTextTest {
  private static final Instant NOW = Instant.now();

  @TempDir private Path tempDir;

  private PkiDirectory pki(String name) {
    ClusterPlan plan =
        ClusterPlan.of(List.of(), List.of(new ClusterPlan.NodePlan("n1", List.of())), List.of());
    return PkiDirectory.create(
        tempDir.resolve(name), plan, Set.of(CertificateSet.NODE), InstantSource.fixed(NOW));
  }

  private static String sign(PkiDirectory pki, String text) throws IOException {
    CertificateSet set = CertificateSet.NODE;
    return SignedText.sign(text, pki.certificate(set, "n1"), pki.key(set, "n1"));
  }

  @Test
  void signatureIdentifiesSigner() throws IOException {
    PkiDirectory pki = pki("pki");
    Path ca = pki.caCertificate(CertificateSet.NODE);
    String signature = sign(pki, "text");
    assertThat(signature)
        .startsWith(SignedText.signaturePrefix(pki.certificate(CertificateSet.NODE, "n1")));
    assertThat(SignedText.verify("text", signature, ca, NOW)).isEqualTo("n1");
    assertThatThrownBy(() -> SignedText.verify("other", signature, ca, NOW))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("does not match the signed text");
    assertThatThrownBy(
            () -> SignedText.verify("text", signature, ca, NOW.plus(Duration.ofDays(800))))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("is not trusted");
    String foreign = sign(pki("other"), "text");
    assertThatThrownBy(() -> SignedText.verify("text", foreign, ca, NOW))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("is not trusted");
    for (String nonsense : List.of("", "text", ".", "a.b", signature.replace('.', ','))) {
      assertThatThrownBy(() -> SignedText.verify("text", nonsense, ca, NOW))
          .isInstanceOf(PkiException.class);
    }
  }

  @Test
  void rejectsSignatureOfRevokedCertificate() throws IOException {
    PkiDirectory pki = pki("pki");
    String signature = sign(pki, "text");
    Path certificate = pki.certificate(CertificateSet.NODE, "n1");
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    cli.run("revoke", certificate.toString());
    assertThatThrownBy(() ->
            SignedText.verify(
                "text", signature, pki.caCertificate(CertificateSet.NODE), Instant.now()))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("revoked");
  }
}
