package kontiki.pki.transport.internal.tls;

import com.google.common.base.Throwables;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Wraps a trust manager so that its errors name the certificate and say what is wrong with it. A
 * chain that the delegate trusts must also pass the admission check. Immutable and thread-safe.
 */
public final class DiagnosticTrustManager extends ForwardingTrustManager {
  private final X509ExtendedTrustManager delegate;
  private final PeerCertificateCheck admission;
  private final InstantSource clock = InstantSource.system();

  DiagnosticTrustManager(X509ExtendedTrustManager delegate, PeerCertificateCheck admission) {
    this.delegate = delegate;
    this.admission = admission;
  }

  /** Thrown if no trusted CA signed a certificate, such as one from another set or cluster. */
  static final class UnknownAuthorityException extends CertificateException {
    private static final long serialVersionUID = 1L;

    UnknownAuthorityException(String message) {
      super(message);
    }
  }

  private CertificateException withReason(X509Certificate[] chain, CertificateException rejection) {
    Instant now = clock.instant();
    for (X509Certificate certificate : chain) {
      Instant notAfter = certificate.getNotAfter().toInstant();
      Instant notBefore = certificate.getNotBefore().toInstant();
      if (notAfter.isBefore(now)) {
        return new CertificateExpiredException(describe(certificate) + " expired on " + notAfter);
      }
      if (notBefore.isAfter(now)) {
        return new CertificateNotYetValidException(
            describe(certificate)
                + " is not valid before "
                + notBefore
                + ": check this host's clock");
      }
    }
    Throwable root = Throwables.getRootCause(rejection);
    // After a rotation, the old CA has the same name as the trusted one.
    boolean sameName =
        root instanceof CertPathValidatorException invalid
            && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR;
    if (sameName || root instanceof CertPathBuilderException) {
      String issuer = chain[chain.length - 1].getIssuerX500Principal().getName();
      return new UnknownAuthorityException(
          describe(chain[0])
              + " is signed by "
              + (issuer.isEmpty() ? "an issuer without a name" : issuer)
              + ", which is not trusted here"
              + (sameName ? ": the trusted CA has the same name, but another key" : ""));
    }
    CertificateException wrapped =
        new CertificateException(describe(chain[0]) + " is rejected: " + root.getMessage());
    wrapped.addSuppressed(rejection);
    return wrapped;
  }

  public static String describe(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return subject.isEmpty()
        ? "the certificate without a subject"
        : "the certificate of " + subject;
  }

  @Override
  void check(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run();
    } catch (CertificateException rejection) {
      throw chain.length == 0 ? rejection : withReason(chain, rejection);
    }
    admission.check(chain);
  }

  @Override
  X509ExtendedTrustManager delegate() {
    return delegate;
  }
}
