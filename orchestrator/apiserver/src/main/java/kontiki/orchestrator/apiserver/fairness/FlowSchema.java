package kontiki.orchestrator.apiserver.fairness;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;

/**
 * A parsed FlowSchema: assigns requests to a priority level and divides them into flows.
 *
 * @param uid empty if the schema is not stored
 * @param precedence the matching schema with the lowest value wins
 * @param distinguisher ByUser, ByNamespace, or empty for a single flow
 */
record FlowSchema(
    String name,
    String uid,
    String level,
    int precedence,
    String distinguisher,
    List<FlowSchemaRule> rules) {
  private static final int DEFAULT_PRECEDENCE = 1_000;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  static FlowSchema of(JsonObject schema) {
    JsonObject metadata = schema.ensureObject("metadata");
    JsonObject spec = schema.ensureObject("spec");
    return new FlowSchema(
        metadata.string("name", ""),
        metadata.string("uid", ""),
        spec.ensureObject("priorityLevelConfiguration").string("name", ""),
        Math.toIntExact(spec.integer("matchingPrecedence", DEFAULT_PRECEDENCE)),
        spec.ensureObject("distinguisherMethod").string("type", ""),
        spec.objects("rules").stream().map(FlowSchemaRule::of).toList());
  }

  boolean matches(AuthorizationAttributes request) {
    for (FlowSchemaRule rule : rules) {
      if (rule.matches(request)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a well-mixed 64-bit hash of the request's flow. */
  long flowHash(AuthorizationAttributes request) {
    long hash = mix(mix(FNV_OFFSET, name), "/");
    hash =
        switch (distinguisher) {
          case "ByUser" -> mix(hash, request.user().name());
          case "ByNamespace" -> mix(hash, request.namespace());
          default -> hash;
        };
    hash ^= hash >>> 32;
    hash *= 0x9e3779b97f4a7c15L;
    return hash ^ (hash >>> 29);
  }

  private static long mix(long hash, String text) {
    long mixed = hash;
    for (int i = 0; i < text.length(); i++) {
      mixed = (mixed ^ text.charAt(i)) * FNV_PRIME;
    }
    return mixed;
  }
}
