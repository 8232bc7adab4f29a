package kontiki.pki.transport;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Security;
import java.security.cert.CertificateException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.base.Internal;
import kontiki.base.net.FailureCauses;
import kontiki.base.platform.Platform;
import kontiki.pki.transport.internal.tls.ExactNameTrustManager;
import kontiki.pki.transport.internal.tls.P256SignatureProvider;

/** Makes the first TLS handshake of a process cheap. Decision 0004 explains each measure. */
@Internal
public final class CommandTls {
  /** The JDK generates a key for each kind of curve. Nearly all servers accept this one. */
  private static final String[] FAST_GROUPS = {"x25519"};

  private static final String[] ALL_GROUPS = {"x25519", "secp256r1", "secp384r1", "secp521r1"};

  /** The JDK providers that a handshake needs. Keeping only these avoids searching the others. */
  private static final Set<String> PROVIDERS =
      Set.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");

  /** Opens a TCP connection whose read timeout is that of the handshake. */
  @FunctionalInterface
  public interface Connector {
    Socket connect() throws IOException;
  }

  /** A connection. Closing {@code tcp} also ends a read or write of another thread. */
  public record Connection(Socket tcp, SSLSocket tls) {}

  private static volatile CompletableFuture<?> warmedUp = CompletableFuture.completedFuture(null);

  private CommandTls() {}

  /**
   * Loads the TLS code in the background, while the command line is parsed. Use it only in a
   * process that does nothing else, because it changes the security providers.
   */
  public static void warmUp() {
    warmedUp =
        CompletableFuture.runAsync(
            CommandTls::load, task -> Thread.ofPlatform().daemon().name("tls-warm-up").start(task));
  }

  /** Returns a trust manager for the connections of {@link #connect}. */
  public static X509ExtendedTrustManager withExactNames(X509ExtendedTrustManager trust) {
    return new ExactNameTrustManager(trust);
  }

  /**
   * Connects, and verifies that the certificate is for the host. A handshake that the server
   * rejects or cuts off is tried once more, with all groups.
   *
   * @param protocol the protocol for ALPN
   */
  public static Connection connect(
      SSLContext context, String host, int port, String protocol, Connector connector)
      throws IOException {
    // The server's timeout for the handshake starts with the connection.
    var _ = warmedUp.join();
    for (boolean first = true; ; first = false) {
      Socket tcp = connector.connect();
      try {
        DeadPeerDetection.enable(tcp);
        var tls = (SSLSocket) context.getSocketFactory().createSocket(tcp, host, port, true);
        tls.setSSLParameters(parameters(context, protocol, first ? FAST_GROUPS : ALL_GROUPS));
        tls.startHandshake();
        return new Connection(tcp, tls);
      } catch (IOException e) {
        tcp.close();
        if (!first
            || !(e instanceof SSLException || e instanceof SocketException)
            || FailureCauses.include(e, CertificateException.class)) {
          throw e;
        }
      }
    }
  }

  private static SSLParameters parameters(SSLContext context, String protocol, String[] groups) {
    SSLParameters parameters = context.getDefaultSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setApplicationProtocols(new String[] {protocol});
    parameters.setEndpointIdentificationAlgorithm(ExactNameTrustManager.IDENTIFICATION_ALGORITHM);
    parameters.setNamedGroups(groups);
    return parameters;
  }

  /** Generates a ClientHello and a signature, neither of which is sent. */
  private static void load() {
    if (Platform.current() == Platform.LINUX) {
      trimProviders(); // elsewhere, one of the last providers has the host's CAs
    }
    Security.insertProviderAt(new P256SignatureProvider(), 1);
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[0], null);
      var engine = context.createSSLEngine();
      engine.setUseClientMode(true);
      engine.setSSLParameters(parameters(context, "h2", FAST_GROUPS));
      engine.wrap(
          ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
      P256SignatureProvider.warmUp();
    } catch (GeneralSecurityException | SSLException e) {
      // The real handshake reports a more useful error.
      return;
    }
  }

  /** Truncates the provider list after the last required provider. */
  private static void trimProviders() {
    var missing = new HashSet<>(PROVIDERS);
    for (int i = 1; ; i++) {
      String property = "security.provider." + i;
      String name = Security.getProperty(property);
      if (name == null) {
        return;
      }
      if (missing.isEmpty()) {
        Security.setProperty(property, "");
        return;
      }
      missing.remove(name);
    }
  }
}
