package kontiki.orchestrator.apiserver.authentication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.apiserver.outbound.Kubeconfig;
import kontiki.orchestrator.apiserver.reload.Reloadable;
import org.jspecify.annotations.Nullable;

/**
 * The authentication methods in addition to client certificates and service account tokens.
 *
 * @param anonymous the paths that accept anonymous requests
 * @param tokens the static token file; null for none
 * @param bootstrapTokens whether new nodes may use bootstrap tokens
 * @param proxy null if there is no authenticating proxy
 * @param webhook verifies tokens that no other authenticator accepts; null for none
 */
public record AuthenticationSettings(
    AnonymousAccess anonymous,
    @Nullable FixedTokens tokens,
    boolean bootstrapTokens,
    @Nullable Proxy proxy,
    Reloadable<List<Issuer>> issuers,
    @Nullable TokenWebhook webhook) {
  /** The settings when no flags are given. */
  public static final AuthenticationSettings DEFAULT =
      new AuthenticationSettings(
          AnonymousAccess.EVERYWHERE, null, false, null, Reloadable.fixed(List.of()), null);

  /**
   * An authenticating proxy.
   *
   * @param authority the CA file for proxy client certificates only
   */
  public record Proxy(Path authority, ProxyAuthenticator.Trust trust) {}

  /**
   * A token authentication webhook.
   *
   * @param version the TokenReview version that it accepts
   * @param cached how long to cache its responses
   */
  public record TokenWebhook(Kubeconfig server, String version, Duration cached) {}

  /**
   * An OIDC issuer and the CA that verifies it.
   *
   * @param authority the PEM CA of its serving certificate; null to use the JDK's trust store
   */
  public record Issuer(OidcIssuer issuer, @Nullable String authority) {}
}
