package kontiki.orchestrator.apiserver.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.Test;

/** A certificate that has expired since the handshake authenticates no further request. */
class ExpiredCertificateTest {
  private final List<X509Certificate> valid = issuedAt(Instant.now());
  private final List<X509Certificate> expired = issuedAt(Instant.EPOCH);
  private final List<X509Certificate> trusted = List.of(valid.getLast(), expired.getLast());

  private static List<X509Certificate> issuedAt(Instant time) {
    return Pem.certificates(
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("host"), time)
            .certificates(),
        "test");
  }

  @Test
  void ofAUser() {
    var authenticator = new CertificateAuthenticator(() -> trusted, List::of);
    assertThat(authenticator.authenticate(valid).name()).isEqualTo("kontiki");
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
