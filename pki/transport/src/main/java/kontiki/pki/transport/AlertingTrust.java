package kontiki.pki.transport;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.pki.transport.AdmissionCheck.RevokedException;
import kontiki.pki.transport.ExplainedTrust.UnknownAuthorityException;

/**
 * Passes the reason for rejecting a client to BoringSSL, so that the client gets the alert {@code
 * unknown_ca} or {@code certificate_revoked} instead of {@code internal_error}. Used only when that
 * library is loaded. Immutable and thread-safe.
 */
final class AlertingTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager trust;

  AlertingTrust(X509ExtendedTrustManager trust) {
    this.trust = trust;
  }

  private static CertificateException coded(CertificateException refusal) {
    return switch (refusal) {
      case UnknownAuthorityException _ ->
          new OpenSslCertificateException(
              refusal.getMessage(),
              CertificateVerifier.X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
      case RevokedException _ ->
          new OpenSslCertificateException(
              refusal.getMessage(), CertificateVerifier.X509_V_ERR_CERT_REVOKED);
      default -> refusal;
    };
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      trust.checkClientTrusted(chain, type, engine);
    } catch (CertificateException refusal) {
      throw coded(refusal);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    try {
      trust.checkClientTrusted(chain, type);
    } catch (CertificateException refusal) {
      throw coded(refusal);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trust.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trust.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trust.checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trust.checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
