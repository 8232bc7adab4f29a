package kontiki.orchestrator.api.cel;

import kontiki.orchestrator.api.tree.JsonObject;

/** Performs the authorization checks that CEL expressions request. */
@FunctionalInterface
public interface Authorizer {
  /**
   * An authorization decision.
   *
   * @param reason the reason for the decision, possibly empty
   * @param error the error that prevented a decision, or empty
   */
  record Decision(boolean allowed, String reason, String error) {}

  /**
   * Checks whether an action is allowed.
   *
   * @param spec the {@code spec} of a SubjectAccessReview; if it has no user, the check applies to
   *     the user who made the request
   */
  Decision check(JsonObject spec);
}
