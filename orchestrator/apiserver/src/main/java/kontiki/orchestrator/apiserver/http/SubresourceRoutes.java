package kontiki.orchestrator.apiserver.http;

import java.time.InstantSource;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.orchestrator.apiserver.authentication.TokenAuthenticator;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Registers the handlers for all operations other than plain object reads and writes. */
public final class SubresourceRoutes {
  /** The service account token issuer, and the authenticator for every type of bearer token. */
  public record TokenServices(
      ServiceAccountTokenIssuer accounts, TokenAuthenticator authenticator) {}

  private final SubresourceHandlers subresources = new SubresourceHandlers();

  public SubresourceRoutes(
      ResourceRegistry registry,
      ResponseWriter responses,
      Authorizer authorizer,
      RbacAuthorizer rules,
      TokenServices tokens,
      InstantSource clock) {
    BindingRoute binding = new BindingRoute(registry, responses, clock);
    AccessReviewRoutes reviews =
        new AccessReviewRoutes(registry.admissionAdapter(), responses, authorizer, rules);
    AuthenticationRoutes identities =
        new AuthenticationRoutes(
            registry, responses, tokens.accounts(), tokens.authenticator(), clock);
    String authorization = ".authorization.k8s.io";
    subresources
        .with("*/scale", new ScaleRoute(registry, responses))
        .with("pods/binding", binding)
        .with("bindings", binding)
        .with("pods/eviction", new EvictionRoute(registry, responses, clock))
        .with("namespaces/finalize", new NamespaceFinalizeRoute(registry, responses))
        .with("serviceaccounts/token", identities::tokenRequest)
        .with("tokenreviews.authentication.k8s.io", identities::tokenReview)
        .with("selfsubjectreviews.authentication.k8s.io", identities::selfReview)
        .with("subjectaccessreviews" + authorization, reviews::subjectReview)
        .with("localsubjectaccessreviews" + authorization, reviews::localSubjectReview)
        .with("selfsubjectaccessreviews" + authorization, reviews::selfSubjectReview)
        .with("selfsubjectrulesreviews" + authorization, reviews::selfRulesReview);
  }

  public SubresourceHandlers subresources() {
    return subresources;
  }
}
