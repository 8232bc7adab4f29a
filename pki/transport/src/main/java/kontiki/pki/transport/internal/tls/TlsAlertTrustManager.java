package kontiki.pki.transport.internal.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.pki.transport.internal.tls.DiagnosticTrustManager.UnknownAuthorityException;
import kontiki.pki.transport.internal.tls.PeerCertificateCheck.RevokedException;

/**
 * Passes the reason for rejecting a client to BoringSSL, so that the client gets the alert {@code
 * unknown_ca} or {@code certificate_revoked} instead of {@code internal_error}. Used only when that
 * library is loaded. Immutable and thread-safe.
 */
public final class TlsAlertTrustManager extends ForwardingTrustManager {
  private final X509ExtendedTrustManager delegate;

  public TlsAlertTrustManager(X509ExtendedTrustManager delegate) {
    this.delegate = delegate;
  }

  private static CertificateException withErrorCode(CertificateException rejection) {
    return switch (rejection) {
      case UnknownAuthorityException _ ->
          new OpenSslCertificateException(
              rejection.getMessage(),
              CertificateVerifier.X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
      case RevokedException _ ->
          new OpenSslCertificateException(
              rejection.getMessage(), CertificateVerifier.X509_V_ERR_CERT_REVOKED);
      default -> rejection;
    };
  }

  @Override
  X509ExtendedTrustManager delegate() {
    return delegate;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      delegate.checkClientTrusted(chain, type, engine);
    } catch (CertificateException rejection) {
      throw withErrorCode(rejection);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    try {
      delegate.checkClientTrusted(chain, type);
    } catch (CertificateException rejection) {
      throw withErrorCode(rejection);
    }
  }
}
