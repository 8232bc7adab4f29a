package kontiki.pki.transport.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Lets the JDK verify a chain that an Ed25519 CA has signed on a BoringSSL connection. The JDK
 * allows only the signature algorithms that the session lists, and Netty's fixed list lacks
 * Ed25519. Such a chain is verified without the session, so its host name is checked here.
 * Immutable and thread-safe.
 */
final class Ed25519CaTrustManager extends ForwardingTrustManager {
  private static final String ED25519 = "Ed25519";

  private final X509ExtendedTrustManager delegate;

  Ed25519CaTrustManager(X509ExtendedTrustManager delegate) {
    this.delegate = delegate;
  }

  @Override
  X509ExtendedTrustManager delegate() {
    return delegate;
  }

  private static boolean sessionForbids(X509Certificate[] chain, SSLEngine engine) {
    for (X509Certificate certificate : chain) {
      if (certificate.getSigAlgName().equals(ED25519)) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
            && !Arrays.asList(session.getLocalSupportedSignatureAlgorithms()).contains(ED25519);
      }
    }
    return false;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (sessionForbids(chain, engine)) {
      delegate.checkClientTrusted(chain, type);
    } else {
      delegate.checkClientTrusted(chain, type, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (sessionForbids(chain, engine)) {
      delegate.checkServerTrusted(chain, type);
      ForeignTrustManager.verifyHost(chain[0], engine.getSSLParameters(), engine.getPeerHost());
    } else {
      delegate.checkServerTrusted(chain, type, engine);
    }
  }
}
