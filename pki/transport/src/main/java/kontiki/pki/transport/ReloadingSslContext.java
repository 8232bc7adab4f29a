package kontiki.pki.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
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
import kontiki.pki.ca.PkiException;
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

  /** Creates the context for a generation. */
  interface ContextFactory {
    SslContext create(TlsMaterial material) throws SSLException;
  }

  private record Generation(long number, SslContext context) {}

  private final TlsIdentity identity;
  private final ContextFactory factory;
  private volatile Generation current;

  private ReloadingSslContext(TlsIdentity identity, ContextFactory factory) {
    this.identity = identity;
    this.factory = factory;
    this.current = create(identity.material());
  }

  static ReloadingSslContext forServer(
      TlsIdentity identity, ClientAuth auth, List<String> protocols) {
    return new ReloadingSslContext(
        identity,
        material -> {
          if (material.key() == null) {
            throw new PkiException("a server needs a certificate and a key");
          }
          if (!OpenSsl.isAvailable()) {
            return jdkServerContext(identity, auth, protocols);
          }
          return configure(
                  SslContextBuilder.forServer(material.key(), material.chain()),
                  material,
                  identity.parameters(),
                  protocols)
              .clientAuth(auth)
              .build();
        });
  }

  static ReloadingSslContext forClient(TlsIdentity identity, List<String> protocols) {
    return new ReloadingSslContext(
        identity,
        material -> {
          SslContextBuilder builder = SslContextBuilder.forClient();
          if (material.key() != null) {
            builder.keyManager(material.key(), material.chain());
          }
          return configure(builder, material, identity.parameters(), protocols).build();
        });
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
      TlsIdentity identity, ClientAuth auth, List<String> protocols) {
    return new JdkSslContext(
        identity.sslContext(),
        /* isClient= */ false,
        identity.parameters().enabledSuites(),
        SupportedCipherSuiteFilter.INSTANCE,
        alpn(protocols),
        auth,
        identity.parameters().protocols().toArray(String[]::new),
        /* startTls= */ false);
  }

  private static ApplicationProtocolConfig alpn(List<String> protocols) {
    return new ApplicationProtocolConfig(
        ApplicationProtocolConfig.Protocol.ALPN,
        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
        protocols);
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
      throw new PkiException("cannot create a TLS context: " + e.getMessage(), e);
    }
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
