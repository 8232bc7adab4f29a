package kontiki.orchestrator.apiserver.authorization;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;

/**
 * Decides whether a request is allowed. Thread-safe. Except for webhooks, authorizers only read
 * caches and never block.
 */
@FunctionalInterface
public interface Authorizer {
  AuthorizationDecision decide(AuthorizationAttributes attributes);

  default boolean allows(AuthorizationAttributes attributes) {
    return decide(attributes) instanceof AuthorizationDecision.Allow;
  }

  /** The first authorizer with an opinion decides. */
  static Authorizer union(List<Authorizer> authorizers) {
    List<Authorizer> all = List.copyOf(authorizers);
    return attributes -> {
      List<String> reasons = new ArrayList<>();
      for (Authorizer authorizer : all) {
        AuthorizationDecision decision = authorizer.decide(attributes);
        if (!(decision instanceof AuthorizationDecision.NoOpinion)) {
          return decision;
        }
        if (!decision.reason().isEmpty()) {
          reasons.add(decision.reason());
        }
      }
      return new AuthorizationDecision.NoOpinion(String.join(", ", reasons));
    };
  }

  /** Allows all requests from members of system:masters. */
  static Authorizer masters() {
    return attributes ->
        attributes.user().groups().contains(ApiUserInfo.MASTERS_GROUP)
            ? new AuthorizationDecision.Allow("")
            : new AuthorizationDecision.NoOpinion("");
  }

  /** Allows all requests. */
  static Authorizer alwaysAllow() {
    return attributes -> new AuthorizationDecision.Allow("");
  }
}
