package kontiki.node.gateway.wire;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.AttributeKey;
import io.netty.util.Mapping;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import kontiki.node.gateway.route.GatewayClientCertPolicy;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.NettyTls;
import kontiki.pki.transport.ServerVerification;
import org.jspecify.annotations.Nullable;

/**
 * Selects the TLS context for the server name that a client sends. A name without a certificate
 * gets the fallback. Immutable.
 */
public final class SniCertificateSelector implements Mapping<String, SslContext> {
  /** The whole chain is sent in every handshake. */
  private static final int MAX_CHAIN_LENGTH = 256;

  /** Signing runs on the event loop, and its cost grows with the cube of the key size. */
  private static final int MAX_RSA_BITS = 8192;

  /** The longest DNS name. */
  private static final int MAX_NAME_LENGTH = 253;

  /** The post-quantum hybrid comes first, so that recorded traffic cannot be decrypted later. */
  private static final String[] GROUPS = {"X25519MLKEM768", "X25519", "P-256"};

  private static final AttributeKey<String> CLIENT_CAS = AttributeKey.valueOf("clientCas");

  private final Function<String, SslContext> byName;

  /** Creates a selector that always chooses the fallback. */
  public SniCertificateSelector(SslContext fallback) {
    this(_ -> fallback);
  }

  private SniCertificateSelector(Function<String, SslContext> byName) {
    this.byName = byName;
  }

  /** Returns a selector that prefers the context from {@code overrides} where there is one. */
  public SniCertificateSelector overriddenBy(Function<String, Optional<SslContext>> overrides) {
    return new SniCertificateSelector(
        name -> overrides.apply(name).orElseGet(() -> byName.apply(name)));
  }

  /** Creates a context that requests no client certificate. */
  public static SslContext context(String certificates, String key, String origin) {
    return context(certificates, key, GatewayClientCertPolicy.NONE, origin);
  }

  /**
   * Creates a server context. The key's certificate is sent first, and the others follow in the
   * given order, without duplicates: clients build the path themselves.
   *
   * @throws PkiException if the certificates or the key cannot be used
   */
  public static SslContext context(
      String certificates, String key, GatewayClientCertPolicy clients, String origin) {
    PrivateKey privateKey = supportedKey(key, origin);
    List<X509Certificate> chain = chain(certificates, privateKey, origin);
    boolean useBoringSsl = OpenSsl.isAvailable();
    SslContextBuilder builder =
        NettyTls.forServer(privateKey, chain, origin)
            // The default, PKCS #12, rejects a chain that is not in order.
            .keyStoreType("JKS")
            .sslProvider(useBoringSsl ? SslProvider.OPENSSL : SslProvider.JDK)
            .protocols("TLSv1.3", "TLSv1.2")
            .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1)));
    if (useBoringSsl) {
      builder.option(OpenSslContextOption.GROUPS, GROUPS);
    }
    String clientCas = clients.requiredCas();
    if (!clientCas.isEmpty()) {
      builder
          .clientAuth(ClientAuth.REQUIRE)
          .trustManager(ServerVerification.trustManager(clientCas, origin));
    } else if (clients.isRequested()) {
      builder.clientAuth(ClientAuth.OPTIONAL).trustManager(InsecureTrustManagerFactory.INSTANCE);
    }
    try {
      SslContext context = NettyTls.build(builder);
      context.attributes().attr(CLIENT_CAS).set(clientCas);
      return context;
    } catch (SSLException e) {
      throw new PkiException(origin + ": TLS cannot use the certificate: " + e.getMessage(), e);
    }
  }

  private static PrivateKey supportedKey(String pem, String origin) {
    PrivateKey key = Pem.privateKey(pem, origin);
    if (!(key instanceof RSAKey rsa) || rsa.getModulus().bitLength() <= MAX_RSA_BITS) {
      return key;
    }
    throw new PkiException(
        "%s: the key is not supported: use ECDSA, Ed25519, or RSA with at most %d bits"
            .formatted(origin, MAX_RSA_BITS));
  }

  private static List<X509Certificate> chain(String pem, PrivateKey key, String origin) {
    List<X509Certificate> all = Pem.foreignChain(pem, origin).stream().distinct().toList();
    if (all.size() > MAX_CHAIN_LENGTH) {
      throw new PkiException(
          origin + ": the chain has more than " + MAX_CHAIN_LENGTH + " certificates");
    }
    X509Certificate leaf =
        all.stream()
            .filter(certificate -> Pem.matches(certificate, key))
            .findFirst()
            .orElseThrow(
                () -> new PkiException(origin + ": the key does not belong to the certificate"));
    return Stream.concat(Stream.of(leaf), all.stream()).distinct().toList();
  }

  /** Returns the CAs against which a context verifies every client; empty if it verifies none. */
  static String clientCas(SslContext context) {
    return Objects.requireNonNullElse(context.attributes().attr(CLIENT_CAS).get(), "");
  }

  @Override
  public SslContext map(@Nullable String name) {
    return byName.apply(
        name == null || name.length() > MAX_NAME_LENGTH ? "" : name.toLowerCase(Locale.ROOT));
  }
}
