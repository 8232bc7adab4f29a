package kontiki.pki.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import kontiki.base.tls.ChainVerifier.Usage;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.internal.tls.PeerSignatureAlgorithms;
import kontiki.pki.transport.internal.tls.TlsAlertTrustManager;
import kontiki.pki.transport.internal.tls.TlsMaterial;
import org.jspecify.annotations.Nullable;

/**
 * A Netty TLS context that reloads with its identity. Each new connection uses the context of the
 * current generation, which has its own tickets and sessions, so that no session outlives the CAs
 * that it was established under. Thread-safe.
 */
final class ReloadingSslContext extends SslContext {
  /** The post-quantum hybrid comes first, so that recorded traffic cannot be decrypted later. */
  private static final String[] GROUPS = {"X25519MLKEM768", "X25519", "P-256"};

  static {
    PeerSignatureAlgorithms.prepare();
  }

  /** Creates the context for a generation. */
  interface ContextFactory {
    SslContext create(TlsMaterial material) throws SSLException;
  }

  private record Generation(long number, SslContext context) {}

  private final TlsIdentity identity;
  private final ContextFactory factory;
  private final PeerCertificateMonitor peers;
  private volatile Generation current;

  private ReloadingSslContext(TlsIdentity identity, ContextFactory factory) {
    this.identity = identity;
    this.factory = factory;
    this.peers = new PeerCertificateMonitor(identity);
    this.current = create(identity.material());
  }

  /**
   * @throws PkiException if the certificate cannot serve
   */
  static ReloadingSslContext forServer(
      TlsIdentity identity, ClientAuth auth, List<String> protocols) {
    identity.usedAs(Usage.SERVER);
    TlsParameters parameters = identity.parameters();
    var context =
        new ReloadingSslContext(
            identity,
            material -> serverContext(material, parameters, auth, protocols, identity.origin()));
    if (!OpenSsl.isAvailable()) {
      return context; // A cold trial with the JDK would delay the start.
    }
    // A server may start with cipher suites that do not fit its key.
    if (parameters.equals(TlsParameters.DEFAULT)) {
      TrialHandshake.run(context.current.context, identity.origin());
    } else {
      tryHandshake(identity.material(), TlsParameters.DEFAULT, identity.origin());
    }
    return context;
  }

  static ReloadingSslContext forClient(TlsIdentity identity, List<String> protocols) {
    identity.usedAs(Usage.CLIENT);
    return new ReloadingSslContext(
        identity,
        material -> {
          SslContextBuilder builder =
              material.key() == null
                  ? SslContextBuilder.forClient()
                  : NettyTls.forClient(material.key(), material.chain());
          return NettyTls.build(configure(builder, material, identity.parameters(), protocols));
        });
  }

  /**
   * @throws PkiException if no handshake is possible with this certificate and these parameters
   */
  static void tryHandshake(TlsMaterial material, TlsParameters parameters, String origin) {
    List<String> protocols = List.of(ApplicationProtocolNames.HTTP_2);
    try {
      TrialHandshake.run(
          serverContext(material, parameters, ClientAuth.NONE, protocols, origin), origin);
    } catch (SSLException e) {
      throw unusable(origin, e);
    }
  }

  private static SslContext serverContext(
      TlsMaterial material,
      TlsParameters parameters,
      ClientAuth auth,
      List<String> protocols,
      String origin)
      throws SSLException {
    if (material.key() == null) {
      throw new PkiException("a server needs a certificate and a key");
    }
    if (!OpenSsl.isAvailable()) {
      return jdkServerContext(material, parameters, auth, protocols);
    }
    SslContextBuilder builder = NettyTls.forServer(material.key(), material.chain(), origin);
    return NettyTls.build(configure(builder, material, parameters, protocols).clientAuth(auth));
  }

  private static SslContextBuilder configure(
      SslContextBuilder builder,
      TlsMaterial material,
      TlsParameters parameters,
      List<String> protocols) {
    boolean useBoringSsl = OpenSsl.isAvailable();
    if (useBoringSsl) {
      builder.option(OpenSslContextOption.GROUPS, GROUPS);
    }
    return builder
        .sslProvider(useBoringSsl ? SslProvider.OPENSSL : SslProvider.JDK)
        .trustManager(useBoringSsl ? new TlsAlertTrustManager(material.trust()) : material.trust())
        // The key store stays in memory; PKCS #12 would hash its empty password 10,000 times.
        .keyStoreType("JKS")
        .protocols(parameters.protocols())
        .ciphers(parameters.enabledSuites(), SupportedCipherSuiteFilter.INSTANCE)
        .applicationProtocolConfig(alpn(protocols));
  }

  /** Avoids Netty's builder, whose self-test loads all algorithms of Bouncy Castle. */
  private static SslContext jdkServerContext(
      TlsMaterial material, TlsParameters parameters, ClientAuth auth, List<String> protocols) {
    return new JdkSslContext(
        material.jdkContext(),
        /* isClient= */ false,
        parameters.enabledSuites(),
        SupportedCipherSuiteFilter.INSTANCE,
        alpn(protocols),
        auth,
        parameters.protocols().toArray(String[]::new),
        /* startTls= */ false);
  }

  private static ApplicationProtocolConfig alpn(List<String> protocols) {
    return new ApplicationProtocolConfig(
        ApplicationProtocolConfig.Protocol.ALPN,
        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
        protocols);
  }

  /** Returns the monitor for the connections that use this context. */
  PeerCertificateMonitor peers() {
    return peers;
  }

  /** Returns the context for a new connection. */
  SslContext currentContext() {
    TlsMaterial material = identity.material();
    Generation generation = current;
    if (generation.number != material.generation()) {
      synchronized (this) {
        generation = current;
        if (generation.number < material.generation()) {
          generation = create(material);
          current = generation;
        }
      }
    }
    return generation.context;
  }

  private Generation create(TlsMaterial material) {
    try {
      return new Generation(material.generation(), factory.create(material));
    } catch (SSLException e) {
      throw material.key() == null
          ? new PkiException("cannot create a TLS context: " + e.getMessage(), e)
          : unusable(identity.origin(), e);
    }
  }

  private static PkiException unusable(String origin, SSLException e) {
    return new PkiException(
        origin + ": TLS cannot load the certificate or its key: " + e.getMessage(), e);
  }

  @Override
  public boolean isClient() {
    return current.context.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return current.context.cipherSuites();
  }

  /** Deprecated in Netty, but called by grpc-netty. */
  @Deprecated
  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.context.applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return currentContext().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, @Nullable String host, int port) {
    return currentContext().newEngine(allocator, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return Objects.requireNonNull(current.context.sessionContext());
  }
}
