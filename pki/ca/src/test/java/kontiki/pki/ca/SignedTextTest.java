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

  @TempDir private Path folder;

  private PkiDirectory pki(String name) {
    ClusterPlan plan =
        ClusterPlan.of(List.of(), List.of(new ClusterPlan.NodePlan("n1", List.of())), List.of());
    return PkiDirectory.create(
        folder.resolve(name), plan, Set.of(CertificateSet.NODE), InstantSource.fixed(NOW));
  }

  private static String sign(PkiDirectory pki, String text) throws IOException {
    CertificateSet set = CertificateSet.NODE;
    return SignedText.sign(text, pki.certificate(set, "n1"), pki.key(set, "n1"));
  }

  @Test
  void aSignatureTellsWhoseItIs() throws IOException {
    PkiDirectory pki = pki("pki");
    Path authority = pki.authority(CertificateSet.NODE);
    String signature = sign(pki, "text");
    assertThat(signature)
        .startsWith(SignedText.beginning(pki.certificate(CertificateSet.NODE, "n1")));
    assertThat(SignedText.signer("text", signature, authority, NOW)).isEqualTo("n1");
    assertThatThrownBy(() -> SignedText.signer("other", signature, authority, NOW))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("does not match the signed text");
    assertThatThrownBy(
            () -> SignedText.signer("text", signature, authority, NOW.plus(Duration.ofDays(800))))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("is not trusted");
    String foreign = sign(pki("other"), "text");
    assertThatThrownBy(() -> SignedText.signer("text", foreign, authority, NOW))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("is not trusted");
    for (String nonsense : List.of("", "text", ".", "a.b", signature.replace('.', ','))) {
      assertThatThrownBy(() -> SignedText.signer("text", nonsense, authority, NOW))
          .isInstanceOf(PkiException.class);
    }
  }

  @Test
  void whatARevokedCertificateSignsDoesNotCount() throws IOException {
    PkiDirectory pki = pki("pki");
    String signature = sign(pki, "text");
    Path certificate = pki.certificate(CertificateSet.NODE, "n1");
    Cli cli = new Cli(folder.resolve("pki"));
    cli.run("revoke", certificate.toString());
    assertThatThrownBy(() ->
            SignedText.signer("text", signature, pki.authority(CertificateSet.NODE), Instant.now()))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("revoked");
  }
}
