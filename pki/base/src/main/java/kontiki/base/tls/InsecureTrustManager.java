package kontiki.base.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts every server, when verification is explicitly disabled. Immutable and thread-safe. */
public final class InsecureTrustManager extends X509ExtendedTrustManager {
  private final boolean trustsClients;

  /** Creates a trust manager that rejects every client certificate. */
  public InsecureTrustManager() {
    this(false);
  }

  private InsecureTrustManager(boolean trustsClients) {
    this.trustsClients = trustsClients;
  }

  /** Returns a trust manager that also trusts every client. */
  public static InsecureTrustManager includingClients() {
    return new InsecureTrustManager(true);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) {}

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!trustsClients) {
      throw new CertificateException("client certificate verification is not supported");
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
