package kontiki.pki.transport;

import com.google.common.base.Throwables;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.internal.tls.PeerSignatureAlgorithms;

/**
 * Proves in memory that a server context can respond to a ClientHello, for which it must load its
 * certificate, select a cipher suite and sign. The trial stops there, because clients differ in
 * what they accept: unlike BoringSSL, Go ignores the key usage of an RSA certificate. Stateless.
 */
final class TrialHandshake {
  private static final String[] GROUPS = {"X25519", "P-256", "P-384", "P-521"};

  private TrialHandshake() {}

  /**
   * @param origin the source of the certificate, for the error message
   * @throws PkiException if the server fails
   */
  static void run(SslContext context, String origin) {
    SSLEngine server = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
    try {
      ByteBuffer buffer = ByteBuffer.allocate(2 * server.getSession().getPacketBufferSize());
      SSLEngineResult result = server.unwrap(clientHello(buffer.capacity()), buffer);
      while (true) {
        switch (result.getHandshakeStatus()) {
          case NEED_TASK -> {
            for (Runnable task; (task = server.getDelegatedTask()) != null; ) {
              task.run();
            }
          }
          case NEED_WRAP -> {}
          case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
            return;
          }
          case FINISHED, NOT_HANDSHAKING -> throw new SSLException("the server closed it");
        }
        result = server.wrap(ByteBuffer.allocate(0), buffer.clear());
      }
    } catch (SSLException | GeneralSecurityException e) {
      throw new PkiException(
          origin + ": a TLS handshake fails: " + Throwables.getRootCause(e).getMessage(), e);
    } finally {
      ReferenceCountUtil.release(server);
    }
  }

  /** Offers every signature algorithm, and a key share that the server accepts at once. */
  private static SSLEngine client() throws SSLException, GeneralSecurityException {
    if (!PeerSignatureAlgorithms.canExtend()) {
      SSLContext jdk = SSLContext.getInstance("TLS");
      jdk.init(null, new TrustManager[] {new InsecureTrustManager()}, null);
      SSLEngine client = jdk.createSSLEngine();
      client.setUseClientMode(true);
      return client;
    }
    return NettyTls.build(
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .option(OpenSslContextOption.GROUPS, GROUPS)
                .ciphers(TlsParameters.DEFAULT.enabledSuites(), SupportedCipherSuiteFilter.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .trustManager(new InsecureTrustManager()))
        .newEngine(UnpooledByteBufAllocator.DEFAULT);
  }

  private static ByteBuffer clientHello(int capacity)
      throws SSLException, GeneralSecurityException {
    SSLEngine client = client();
    try {
      ByteBuffer hello = ByteBuffer.allocate(capacity);
      client.wrap(ByteBuffer.allocate(0), hello);
      return hello.flip();
    } finally {
      ReferenceCountUtil.release(client);
    }
  }
}
