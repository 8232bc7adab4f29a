package kontiki.orchestrator.apiserver.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.Test;

/** A certificate that has expired since the handshake authenticates no further request. */
class ExpiredCertificateTest {
  private final List<X509Certificate> valid = expiringIn(Duration.ofHours(1));
  private final List<X509Certificate> expired = expiringIn(Duration.ofMinutes(-1));
  private final List<X509Certificate> trusted = List.of(valid.getFirst(), expired.getFirst());

  private static List<X509Certificate> expiringIn(Duration remaining) {
    Instant issued = Instant.now().plus(remaining).minus(CertificateAuthority.CA_VALIDITY);
    return List.of(
        CertificateAuthority.selfSigned("alice", CertificateAuthority.newKeys(), issued)
            .certificate());
  }

  @Test
  void ofAUser() {
    var authenticator = new CertificateAuthenticator(() -> trusted, List::of);
    assertThat(authenticator.authenticate(valid).name()).isEqualTo("alice");
    assertThatThrownBy(() -> authenticator.authenticate(expired)).hasMessage("Unauthorized");
  }

  @Test
  void ofAnAuthenticatingProxy() {
    var authenticator =
        new RequestHeaderAuthenticator(
            () -> trusted,
            new RequestHeaderAuthenticator.Config(
                List.of(), List.of("x-user"), List.of(), List.of()));
    Headers headers = Headers.of("x-user", "bob");
    assertThat(authenticator.authenticate(valid, headers)).map(ApiUserInfo::name).hasValue("bob");
    assertThat(authenticator.authenticate(expired, headers)).isEmpty();
  }
}
