package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.BootstrapTokenAuthenticator;
import kontiki.orchestrator.apiserver.authentication.CertificateAuthenticator;
import kontiki.orchestrator.apiserver.authentication.LegacyTokenTracker;
import kontiki.orchestrator.apiserver.authentication.ReloadableOidcAuthenticator;
import kontiki.orchestrator.apiserver.authentication.RequestAuthenticator;
import kontiki.orchestrator.apiserver.authentication.RequestHeaderAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.orchestrator.apiserver.authentication.TokenAuthenticator;
import kontiki.orchestrator.apiserver.authentication.WebhookTokenAuthenticator;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.signing.TokenSigner;
import org.jspecify.annotations.Nullable;

/** Builds and owns all of the server's authenticators. Thread-safe. */
final class AuthenticatorChain implements AutoCloseable {
  final RequestAuthenticator authentication;
  final ServiceAccountTokenIssuer serviceAccounts;
  final ReloadableOidcAuthenticator oidc;
  final TokenSigner signer;
  final LegacyTokenTracker legacyTokens;

  /** The union of all token authenticators. */
  final TokenAuthenticator tokens;

  private final @Nullable WebhookTokenAuthenticator webhookTokens;

  AuthenticatorChain(
      AuthenticationSettings settings,
      ServerCredentials identities,
      RegistryComponents core,
      InstantSource clock) {
    ResourceRegistry registry = core.registry;
    EgressSelector egress = core.egress;
    this.signer = identities.openTokenSigner();
    this.legacyTokens = new LegacyTokenTracker(registry, clock);
    this.serviceAccounts =
        new ServiceAccountTokenIssuer(
            identities.tokenPolicy(),
            signer,
            legacyTokens,
            clock,
            (resource, namespace, name) -> registry.resource(resource).cachedTree(namespace, name));
    List<TokenAuthenticator> all = new ArrayList<>();
    if (settings.tokens() != null) {
      all.add(settings.tokens());
    }
    all.add(serviceAccounts);
    if (settings.bootstrapTokens()) {
      all.add(
          new BootstrapTokenAuthenticator(
              clock,
              name -> registry.resource("secrets").cachedTree("kube-system", name),
              core.bootstrapTokens));
    }
    this.oidc = new ReloadableOidcAuthenticator(settings.issuers().initial(), egress, clock);
    all.add(oidc);
    AuthenticationSettings.TokenWebhook webhook = settings.webhook();
    this.webhookTokens =
        webhook == null ? null : new WebhookTokenAuthenticator(webhook, egress.controlPlane());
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

  @Override
  public void close() {
    oidc.close();
    signer.close();
    if (webhookTokens != null) {
      webhookTokens.close();
    }
  }
}
