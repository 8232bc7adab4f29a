package kontiki.node.gateway.wire;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import kontiki.node.gateway.route.PodTls;
import kontiki.node.gateway.route.PodTls.Trust;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;

/**
 * Caches the TLS contexts for backend connections, one per trust setting and protocol. Thread-safe.
 */
final class PodContexts {
  /** The cache is cleared when it reaches this size. */
  private static final int KEPT = 1_000;

  private record Wish(Trust trust, boolean http2) {}

  private final Map<Wish, SslContext> contexts = new ConcurrentHashMap<>();

  /**
   * Returns the context for these settings.
   *
   * @throws PkiException if the CA certificates cannot be parsed
   */
  SslContext of(PodTls tls, boolean http2) {
    if (contexts.size() >= KEPT) {
      contexts.clear();
    }
    return contexts.computeIfAbsent(new Wish(tls.trust(), http2), PodContexts::make);
  }

  private static SslContext make(Wish wish) {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
            .protocols("TLSv1.3", "TLSv1.2")
            .endpointIdentificationAlgorithm(wish.trust instanceof Trust.Anybody ? null : "HTTPS")
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    List.of(
                        wish.http2
                            ? ApplicationProtocolNames.HTTP_2
                            : ApplicationProtocolNames.HTTP_1_1)));
    SslContextBuilder trusting =
        switch (wish.trust) {
          case Trust.Anybody anybody -> builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
          case Trust.Known known -> builder;
          case Trust.Signed signed ->
              builder.trustManager(
                  Pem.certificates(signed.authorities(), "the CAs of a BackendTLSPolicy")
                      .toArray(X509Certificate[]::new));
        };
    try {
      return trusting.build();
    } catch (SSLException e) {
      throw new PkiException("cannot create the TLS context for backends: " + e.getMessage(), e);
    }
  }
}
