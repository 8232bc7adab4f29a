package kontiki.pki.transport;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts a server only if its certificate is valid for a fixed name. Immutable and thread-safe. */
final class NamedTrust extends ServerTrust {
  private final X509ExtendedTrustManager trust;
  private final AdmissionCheck named;

  NamedTrust(X509ExtendedTrustManager trust, String name) {
    this.trust = trust;
    this.named = new AdmissionCheck(List.of(), List.of(), List.of(name));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trust.checkServerTrusted(chain, type);
    named.check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
