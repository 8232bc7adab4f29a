package kontiki.orchestrator.component.internal.auth;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.auth.AccessReviewAuthorizer;
import kontiki.orchestrator.component.auth.RequestRejectedException;
import kontiki.orchestrator.component.auth.RequestUser;
import kontiki.orchestrator.component.auth.ReviewCacheTtls;
import kontiki.orchestrator.component.auth.TokenReviewAuthenticator;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who may read the non-resource URLs of the controller manager or the scheduler, by asking
 * the API server. A client that holds the server's own key needs no review: that is how the API
 * server of the same host relays metrics. Connects on first use. Thread-safe.
 */
public final class DelegatedAccess {
  private static final Logger LOG = LoggerFactory.getLogger(DelegatedAccess.class);

  private final Path authenticationKubeconfig;
  private final Path authorizationKubeconfig;
  private final TlsIdentity server;
  private final ReviewCacheTtls ttls;
  private @Nullable Reviewers reviewers;

  private record Reviewers(TokenReviewAuthenticator users, AccessReviewAuthorizer access) {}

  public DelegatedAccess(
      Path authenticationKubeconfig,
      Path authorizationKubeconfig,
      TlsIdentity server,
      ReviewCacheTtls ttls) {
    this.ttls = ttls;
    this.authenticationKubeconfig = authenticationKubeconfig;
    this.authorizationKubeconfig = authorizationKubeconfig;
    this.server = server;
  }

  /** Returns whether the request is allowed. If not, it has sent the error response. */
  public boolean admit(HttpExchange exchange) {
    List<X509Certificate> peer = exchange.peerCertificates();
    if (!peer.isEmpty()
        && peer.getFirst()
            .getPublicKey()
            .equals(server.certificateChain().getFirst().getPublicKey())) {
      return true;
    }
    try {
      Reviewers ask = reviewers();
      RequestUser caller =
          ask.users().authenticate(peer, exchange.header("authorization").orElse(""));
      if (ask.access().allowsGet(caller, exchange.path())) {
        return true;
      }
      exchange.respond(
          403,
          "Forbidden (user=%s, verb=get, path=%s)\n".formatted(caller.user(), exchange.path()));
    } catch (RequestRejectedException e) {
      exchange.respond(e.status(), e.getMessage() + "\n");
    } catch (ApiException | IOException e) {
      LOG.warn("failed to review a request path={} cause={}", exchange.path(), e.getMessage());
      exchange.respond(500, "Authorization error: see the log of this component\n");
    }
    return false;
  }

  private synchronized Reviewers reviewers() throws IOException {
    if (reviewers == null) {
      KubeConfig authentication = KubeConfig.load(authenticationKubeconfig);
      KubeConfig authorization = KubeConfig.load(authorizationKubeconfig);
      InstantSource clock = InstantSource.system();
      // The clients stay open until the process exits, like the server.
      reviewers =
          new Reviewers(
              new TokenReviewAuthenticator(ApiClient.connect(authentication), ttls, clock),
              new AccessReviewAuthorizer(ApiClient.connect(authorization), ttls, clock));
    }
    return reviewers;
  }
}
