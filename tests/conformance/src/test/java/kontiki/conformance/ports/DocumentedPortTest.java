package kontiki.conformance.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import kontiki.conformance.ports.TestClientCertificates.Kind;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;

/** Tests what the port table in docs/security.md permits and forbids. */
class DocumentedPortTest {
  private static final Set<String> HEALTH = Set.of("/healthz");
  private static final Set<String> SECRETS = Set.of("/api/v1/secrets");

  private static DocumentedPort port(String name) throws IOException {
    return DocumentedPort.all().get(name);
  }

  @Test
  void onlyValidCertificatesGetAccess() throws IOException {
    for (DocumentedPort port : DocumentedPort.all().values()) {
      for (CertificateSet set : CertificateSet.values()) {
        for (Kind kind : Kind.values()) {
          boolean isRight = kind == Kind.RIGHT && port.sets().contains(set);
          boolean isSigned = kind == Kind.MISNAMED && port.sets().contains(set) && port.anyName();
          assertThat(port.permits(kind.of(set), SECRETS))
              .as("%s at %s", kind.of(set), port)
              .isEqualTo(isRight || isSigned);
          assertThat(port.permits(kind.of(set), Set.of())).isTrue();
        }
      }
      assertThat(port.permits(PortProber.NO_CERTIFICATE, SECRETS)).as("%s", port).isFalse();
    }
  }

  @Test
  void untrustedClientsGetOnlyDocumentedPaths() throws IOException {
    String misnamed = Kind.MISNAMED.of(CertificateSet.API_SERVER_NODE);
    assertThat(port("6443").permits(PortProber.NO_CERTIFICATE, HEALTH)).isTrue();
    assertThat(port("6443").permits(misnamed, HEALTH)).isFalse();
    assertThat(port("10250").permits(PortProber.NO_CERTIFICATE, HEALTH)).isFalse();
    assertThat(port("10250").permits(misnamed, HEALTH)).isTrue();
    assertThat(port("53").permits(PortProber.PLAINTEXT, Set.of(PortProber.ACCEPTED))).isTrue();
    assertThat(port("2379").permits(PortProber.PLAINTEXT, Set.of(PortProber.ACCEPTED))).isFalse();
  }
}
