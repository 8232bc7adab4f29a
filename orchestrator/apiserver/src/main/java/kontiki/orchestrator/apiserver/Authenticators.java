package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.Authentication;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.BootstrapTokens;
import kontiki.orchestrator.apiserver.authentication.CertificateAuthenticator;
import kontiki.orchestrator.apiserver.authentication.IssuedTokens;
import kontiki.orchestrator.apiserver.authentication.ProxyAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ReviewedTokens;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokens;
import kontiki.orchestrator.apiserver.authentication.TokenAuthenticator;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/** Builds and owns all of the server's authenticators. Thread-safe. */
final class Authenticators implements AutoCloseable {
  private final ServiceAccountTokens accounts;
  private final IssuedTokens issued;
  private final @Nullable ReviewedTokens reviewed;
  private final TokenAuthenticator tokens;
  private final Authentication authentication;

  Authenticators(
      AuthenticationSettings settings,
      Identities identities,
      ResourceRegistry registry,
      InstantSource clock) {
    this.accounts =
        identities.tokens(
            clock, (resource, namespace, name) -> find(registry, resource, namespace, name));
    List<TokenAuthenticator> all = new ArrayList<>();
    if (settings.tokens() != null) {
      all.add(settings.tokens());
    }
    all.add(accounts);
    if (settings.bootstrapTokens()) {
      all.add(new BootstrapTokens(clock, name -> find(registry, "secrets", "kube-system", name)));
    }
    this.issued = new IssuedTokens(settings.issuers().first(), clock);
    all.add(issued);
    AuthenticationSettings.TokenWebhook webhook = settings.webhook();
    this.reviewed = webhook == null ? null : new ReviewedTokens(webhook);
    if (reviewed != null) {
      all.add(reviewed);
    }
    this.tokens = TokenAuthenticator.union(all);
    AuthenticationSettings.Proxy proxy = settings.proxy();
    this.authentication =
        new Authentication(
            proxy == null
                ? null
                : new ProxyAuthenticator(identities::proxyAuthorities, proxy.trust()),
            new CertificateAuthenticator(
                identities::clientAuthorities, identities::nodeAuthorities),
            tokens,
            settings.anonymous());
  }

  private static @Nullable JsonObject find(
      ResourceRegistry registry, String resource, String namespace, String name) {
    StoredResource stored = registry.resource(resource);
    CachedObject cached = stored.cache().get(stored.key(namespace, name));
    return cached == null ? null : cached.tree();
  }

  Authentication authentication() {
    return authentication;
  }

  /** Returns the signer of service account tokens. */
  ServiceAccountTokens accounts() {
    return accounts;
  }

  /** Returns the OIDC authenticator, whose issuers can be reloaded. */
  IssuedTokens issued() {
    return issued;
  }

  /** Returns the union of all token authenticators. */
  TokenAuthenticator tokens() {
    return tokens;
  }

  @Override
  public void close() {
    issued.close();
    if (reviewed != null) {
      reviewed.close();
    }
  }
}
