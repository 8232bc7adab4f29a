package kontiki.pki.ca;

import java.security.cert.X509Certificate;
import java.time.Instant;
import kontiki.base.Internal;

/**
 * The check that servers repeat for each request, because a connection can outlast a certificate.
 */
@Internal
public final class CertificateExpiry {
  private CertificateExpiry() {}

  /** Returns whether a client's certificate has expired by the clock that TLS handshakes use. */
  public static boolean hasExpired(X509Certificate certificate) {
    return Instant.now().isAfter(certificate.getNotAfter().toInstant());
  }
}
