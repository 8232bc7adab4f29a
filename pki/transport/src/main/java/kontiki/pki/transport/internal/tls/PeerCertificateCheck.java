package kontiki.pki.transport.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.HostNames;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.transport.Admission;
import org.slf4j.LoggerFactory;

/**
 * An {@link Admission} with its CRLs loaded. A CRL applies to the certificates of its issuer, and
 * stays in effect after its next update is due. Immutable and thread-safe.
 */
public record PeerCertificateCheck(
    List<X509CRL> crls, List<String> commonNames, List<String> hostnames) {

  public static final PeerCertificateCheck ALLOW_ALL =
      new PeerCertificateCheck(List.of(), List.of(), List.of());

  /** Thrown for a certificate that its CA has revoked. */
  public static final class RevokedException extends CertificateException {
    private static final long serialVersionUID = 1L;

    RevokedException(String message) {
      super(message);
    }
  }

  /** Checks an already verified chain, whose first certificate is the peer's. */
  public void check(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      Optional<Instant> revoked = Revocations.revoked(crls, certificate);
      if (revoked.isPresent()) {
        throw new RevokedException(
            DiagnosticTrustManager.describe(certificate) + " was revoked on " + revoked.get());
      }
    }
    X509Certificate leaf = chain[0];
    if (!commonNames.isEmpty() && !commonNames.contains(commonName(leaf))) {
      throw new CertificateException(
          "%s is not allowed: its common name is not one of %s"
              .formatted(DiagnosticTrustManager.describe(leaf), commonNames));
    }
    if (!hostnames.isEmpty()
        && hostnames.stream().noneMatch(host -> HostNames.matches(leaf, host))) {
      throw new CertificateException(
          "%s is not allowed: it is not valid for any of %s"
              .formatted(DiagnosticTrustManager.describe(leaf), hostnames));
    }
  }

  /**
   * Returns an empty string if there is no common name or the subject is ambiguous, so that the
   * caller is not authenticated as a user.
   */
  public static String commonName(X509Certificate certificate) {
    try {
      return CertificateSubject.of(certificate).user();
    } catch (PkiException ambiguous) {
      LoggerFactory.getLogger(PeerCertificateCheck.class)
          .warn("a client certificate names no user: {}", ambiguous.getMessage());
      return "";
    }
  }
}
