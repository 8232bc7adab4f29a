package kontiki.orchestrator.apiserver;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;

/** Builds additional test servers on loopback that use the API server's certificate. */
public final class TestBackendServer {
  private TestBackendServer() {}

  public static TlsServer.Builder with(PkiDirectory pki) {
    return TlsServer.builder()
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .identity(
            TlsIdentity.load(
                pki.certificate(CertificateSet.API_SERVER, "apiserver"),
                pki.key(CertificateSet.API_SERVER, "apiserver"),
                pki.caCertificate(CertificateSet.API_SERVER)));
  }
}
