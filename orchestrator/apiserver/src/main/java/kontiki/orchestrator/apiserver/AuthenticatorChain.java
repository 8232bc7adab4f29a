package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.BootstrapTokenAuthenticator;
import kontiki.orchestrator.apiserver.authentication.CertificateAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ReloadableOidcAuthenticator;
import kontiki.orchestrator.apiserver.authentication.RequestAuthenticator;
import kontiki.orchestrator.apiserver.authentication.RequestHeaderAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.orchestrator.apiserver.authentication.TokenAuthenticator;
import kontiki.orchestrator.apiserver.authentication.WebhookTokenAuthenticator;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/** Builds and owns all of the server's authenticators. Thread-safe. */
final class AuthenticatorChain implements AutoCloseable {
  private final ServiceAccountTokenIssuer serviceAccounts;
  private final ReloadableOidcAuthenticator oidc;
  private final @Nullable WebhookTokenAuthenticator webhookTokens;
  private final TokenAuthenticator tokens;
  private final RequestAuthenticator authentication;

  AuthenticatorChain(
      AuthenticationSettings settings,
      ServerCredentials identities,
      ResourceRegistry registry,
      InstantSource clock) {
    this.serviceAccounts =
        identities.tokens(
            clock, (resource, namespace, name) -> find(registry, resource, namespace, name));
    List<TokenAuthenticator> all = new ArrayList<>();
    if (settings.tokens() != null) {
      all.add(settings.tokens());
    }
    all.add(serviceAccounts);
    if (settings.bootstrapTokens()) {
      all.add(
          new BootstrapTokenAuthenticator(
              clock, name -> find(registry, "secrets", "kube-system", name)));
    }
    this.oidc = new ReloadableOidcAuthenticator(settings.issuers().initial(), clock);
    all.add(oidc);
    AuthenticationSettings.TokenWebhook webhook = settings.webhook();
    this.webhookTokens = webhook == null ? null : new WebhookTokenAuthenticator(webhook);
    if (webhookTokens != null) {
      all.add(webhookTokens);
    }
    this.tokens = TokenAuthenticator.union(all);
    AuthenticationSettings.Proxy proxy = settings.proxy();
    this.authentication =
        new RequestAuthenticator(
            proxy == null
                ? null
                : new RequestHeaderAuthenticator(identities::proxyCas, proxy.trust()),
            new CertificateAuthenticator(identities::clientCas, identities::nodeCas),
            tokens,
            settings.anonymous());
  }

  private static @Nullable JsonObject find(
      ResourceRegistry registry, String resource, String namespace, String name) {
    StoredResource stored = registry.resource(resource);
    CachedObject cached = stored.cache().get(stored.key(namespace, name));
    return cached == null ? null : cached.tree();
  }

  RequestAuthenticator authentication() {
    return authentication;
  }

  /** Returns the signer of service account tokens. */
  ServiceAccountTokenIssuer serviceAccounts() {
    return serviceAccounts;
  }

  /** Returns the OIDC authenticator, whose issuers can be reloaded. */
  ReloadableOidcAuthenticator oidc() {
    return oidc;
  }

  /** Returns the union of all token authenticators. */
  TokenAuthenticator tokens() {
    return tokens;
  }

  @Override
  public void close() {
    oidc.close();
    if (webhookTokens != null) {
      webhookTokens.close();
    }
  }
}
