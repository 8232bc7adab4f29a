package kontiki.orchestrator.apiserver.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each request needs a chain that is valid now, whatever the handshake accepted. */
class ExpiredCertificateTest {
  @TempDir private Path directory;

  /** Returns a client certificate and its CA. */
  private List<X509Certificate> issuedAt(String name, Instant time) throws IOException {
    PkiDirectory pki =
        PkiDirectory.create(
            directory.resolve(name),
            ClusterPlan.of(List.of(new ClusterPlan.Member("m", List.of())), List.of(), List.of()),
            InstantSource.fixed(time));
    return List.of(
        Pem.certificates(pki.certificate(CertificateSet.API_SERVER, "admin")).getFirst(),
        Pem.certificates(pki.caCertificate(CertificateSet.API_SERVER)).getFirst());
  }

  private static Optional<String> proxiedUser(List<X509Certificate> chain, X509Certificate ca) {
    var config =
        new RequestHeaderAuthenticator.Config(List.of(), List.of("x-user"), List.of(), List.of());
    return new RequestHeaderAuthenticator(() -> List.of(ca), config)
        .authenticate(chain, Headers.of("x-user", "bob"))
        .map(ApiUserInfo::name);
  }

  @Test
  void rejectsAnExpiredUserOrProxy() throws IOException {
    List<X509Certificate> expired = issuedAt("a", Instant.now().minus(Duration.ofDays(400)));
    var users = new CertificateAuthenticator(() -> List.of(expired.getLast()), List::of);
    assertThatThrownBy(() -> users.authenticate(expired)).hasMessage("Unauthorized");
    assertThat(proxiedUser(expired, expired.getLast())).isEmpty();
  }

  @Test
  void cachesAUserOnlyUntilACertificateExpires() throws IOException {
    List<X509Certificate> chain = issuedAt("a", Instant.now());
    var users = new CertificateAuthenticator(() -> List.of(chain.getLast()), List::of);
    Instant expiry = chain.getFirst().getNotAfter().toInstant();
    ApiUserInfo cached = users.authenticate(chain);
    assertThat(users.authenticate(chain, expiry.minusSeconds(1))).isSameAs(cached);
    assertThat(users.authenticate(chain, expiry)).isNotSameAs(cached);
  }

  /** After the clock was set back, rotating the CAs needs the API server. */
  @Test
  void acceptsAValidCertificateOfACaThatIsNotValidYet() throws IOException {
    X509Certificate ca = issuedAt("a", Instant.now().plus(Duration.ofDays(30))).getLast();
    PkiDirectory pki = PkiDirectory.open(directory.resolve("a"));
    new Renewal(pki, InstantSource.system())
        .renew(new Renewal.Leaf(CertificateSet.API_SERVER, "admin"));
    List<X509Certificate> chain =
        Pem.certificates(pki.certificate(CertificateSet.API_SERVER, "admin"));

    var users = new CertificateAuthenticator(() -> List.of(ca), List::of);
    assertThat(users.authenticate(chain).groups()).contains("system:authenticated");
    assertThat(proxiedUser(chain, ca)).hasValue("bob");
  }

  @Test
  void anAppendedCaIsNotTheIssuer() throws IOException, CertificateException {
    List<X509Certificate> own = issuedAt("a", Instant.now());
    X509Certificate other = issuedAt("b", Instant.now()).getLast();
    List<X509Certificate> chain = List.of(own.getFirst(), own.getLast(), other);
    // The handshake accepts this chain.
    TlsIdentity.ofPem(null, null, Pem.encode(own.getLast()) + Pem.encode(other))
        .trustManager()
        .checkClientTrusted(chain.toArray(X509Certificate[]::new), "EC");

    assertThat(proxiedUser(own, own.getLast())).hasValue("bob");
    assertThat(proxiedUser(chain, other)).isEmpty();
    var users = new CertificateAuthenticator(() -> List.of(other), () -> List.of(own.getLast()));
    assertThatThrownBy(() -> users.authenticate(chain)).hasMessageContaining("node CA");
  }
}
