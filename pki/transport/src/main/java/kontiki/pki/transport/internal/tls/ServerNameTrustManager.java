package kontiki.pki.transport.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts a server only if its certificate is valid for a fixed name. Immutable and thread-safe. */
public final class ServerNameTrustManager extends ClientSideTrustManager {
  private final X509ExtendedTrustManager delegate;
  private final PeerCertificateCheck nameCheck;

  public ServerNameTrustManager(X509ExtendedTrustManager delegate, String name) {
    this.delegate = delegate;
    this.nameCheck = new PeerCertificateCheck(List.of(), List.of(), List.of(name));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    delegate.checkServerTrusted(chain, type);
    nameCheck.check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }
}
