package kontiki.orchestrator.apiserver.http;

import java.time.InstantSource;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokens;
import kontiki.orchestrator.apiserver.authentication.TokenAuthenticator;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RuleResolver;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Registers the handlers for all operations other than plain object reads and writes. */
public final class SpecialRoutes {
  /**
   * The token issuer and authenticator.
   *
   * @param bearers authenticates every type of bearer token, not only service account tokens
   */
  public record Tokens(ServiceAccountTokens accounts, TokenAuthenticator bearers) {}

  private final Subresources subresources = new Subresources();

  public SpecialRoutes(
      ResourceRegistry registry,
      Answers answers,
      Authorizer authorizer,
      RuleResolver rules,
      Tokens tokens,
      InstantSource clock) {
    BindingRoute binding = new BindingRoute(registry, answers, clock);
    AccessReviewRoutes reviews =
        new AccessReviewRoutes(registry.gate(), answers, authorizer, rules);
    IdentityRoutes identities =
        new IdentityRoutes(registry, answers, tokens.accounts(), tokens.bearers());
    String authorization = ".authorization.k8s.io";
    subresources
        .with("*/scale", new ScaleRoute(registry, answers))
        .with("pods/binding", binding)
        .with("bindings", binding)
        .with("pods/eviction", new EvictionRoute(registry, answers, clock))
        .with("namespaces/finalize", new FinalizeRoute(registry, answers))
        .with("serviceaccounts/token", identities::tokenRequest)
        .with("tokenreviews.authentication.k8s.io", identities::tokenReview)
        .with("selfsubjectreviews.authentication.k8s.io", identities::selfReview)
        .with("subjectaccessreviews" + authorization, reviews::subject)
        .with("localsubjectaccessreviews" + authorization, reviews::localSubject)
        .with("selfsubjectaccessreviews" + authorization, reviews::self)
        .with("selfsubjectrulesreviews" + authorization, reviews::selfRules);
  }

  public Subresources subresources() {
    return subresources;
  }
}
