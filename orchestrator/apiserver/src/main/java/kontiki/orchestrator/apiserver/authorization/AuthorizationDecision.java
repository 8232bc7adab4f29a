package kontiki.orchestrator.apiserver.authorization;

/** The decision of an authorizer, with a human-readable reason. */
public sealed interface AuthorizationDecision {
  String reason();

  record Allow(String reason) implements AuthorizationDecision {}

  /** Denies the request regardless of other authorizers. */
  record Deny(String reason) implements AuthorizationDecision {}

  /** Defers to the next authorizer. The request is denied if none allows it. */
  record NoOpinion(String reason) implements AuthorizationDecision {}
}
