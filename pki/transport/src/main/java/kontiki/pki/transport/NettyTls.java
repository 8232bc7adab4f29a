package kontiki.pki.transport;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.util.List;
import javax.net.ssl.SSLException;
import kontiki.base.Internal;
import kontiki.pki.ca.Certificates;
import kontiki.pki.transport.internal.tls.Ed25519KeyManager;
import kontiki.pki.transport.internal.tls.PeerSignatureAlgorithms;

/**
 * Builds Netty TLS contexts that work with RSA, ECDSA and Ed25519 keys on both sides. The provider
 * must be BoringSSL if that is available. Stateless.
 */
@Internal
public final class NettyTls {
  private NettyTls() {}

  /**
   * @param origin the source of the certificate, for error messages
   * @throws kontiki.pki.ca.PkiException if TLS does not support the type of the key
   */
  public static SslContextBuilder forServer(
      PrivateKey key, List<X509Certificate> chain, String origin) {
    Certificates.requireSupportedKey(chain.getFirst(), origin);
    return needsKeyManager(key)
        ? SslContextBuilder.forServer(new Ed25519KeyManager(key, chain))
        : SslContextBuilder.forServer(key, chain);
  }

  static SslContextBuilder forClient(PrivateKey key, List<X509Certificate> chain) {
    return needsKeyManager(key)
        ? SslContextBuilder.forClient().keyManager(new Ed25519KeyManager(key, chain))
        : SslContextBuilder.forClient().keyManager(key, chain);
  }

  private static boolean needsKeyManager(PrivateKey key) {
    return key instanceof EdECKey && OpenSsl.isAvailable();
  }

  /** Use this instead of {@link SslContextBuilder#build}. */
  public static SslContext build(SslContextBuilder builder) throws SSLException {
    SslContext context = builder.build();
    if (context instanceof ReferenceCountedOpenSslContext boringSsl) {
      PeerSignatureAlgorithms.extend(boringSsl);
    }
    return context;
  }
}
