package kontiki.pki.transport.internal.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.base.tls.ChainVerifier;
import kontiki.base.tls.ChainVerifier.Usage;
import kontiki.base.tls.ForeignCertificates;
import kontiki.pki.ca.HostNames;
import org.jspecify.annotations.Nullable;

/** Verifies a peer that is not Kontiki, as Kubernetes would. Immutable and thread-safe. */
final class ForeignTrustManager extends X509ExtendedTrustManager {
  private final List<X509Certificate> anchors;

  ForeignTrustManager(List<X509Certificate> anchors) {
    this.anchors = List.copyOf(anchors);
  }

  /** Returns the peer's certificate, parsed again because Netty parses with the JDK's rules. */
  private X509Certificate verify(X509Certificate[] chain, Usage usage) throws CertificateException {
    List<X509Certificate> parsed = new ArrayList<>();
    for (X509Certificate certificate : chain) {
      parsed.add(ForeignCertificates.parse(certificate.getEncoded()));
    }
    ChainVerifier.verify(parsed, anchors, usage);
    return parsed.getFirst();
  }

  private void verifyServer(
      X509Certificate[] chain, SSLParameters parameters, @Nullable String host)
      throws CertificateException {
    verifyHost(verify(chain, Usage.SERVER), parameters, host);
  }

  /** Checks the server's name, if the connection's parameters ask for that. */
  static void verifyHost(X509Certificate leaf, SSLParameters parameters, @Nullable String host)
      throws CertificateException {
    String algorithm = parameters.getEndpointIdentificationAlgorithm();
    if (algorithm != null
        && !algorithm.isEmpty()
        && (host == null || !HostNames.matches(leaf, host))) {
      throw new CertificateException("no subject alternative name matches " + host);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verifyServer(chain, engine.getSSLParameters(), engine.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    SSLSocket tls = (SSLSocket) socket;
    verifyServer(chain, tls.getSSLParameters(), tls.getHandshakeSession().getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, Usage.SERVER);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, Usage.CLIENT);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    verify(chain, Usage.CLIENT);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, Usage.CLIENT);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return anchors.toArray(X509Certificate[]::new);
  }
}
