package kontiki.orchestrator.apiserver.admission;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.RbacRule;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;

/**
 * Prevents RBAC privilege escalation. To write a role, a user needs all its permissions or the
 * escalate verb. To bind a role, a user needs all its permissions or the bind verb
 * (https://kubernetes.io/docs/reference/access-authn-authz/rbac/#privilege-escalation-prevention-and-bootstrapping).
 */
public final class RbacEscalationAdmission implements AdmissionPlugin {
  private static final String GROUP = "rbac.authorization.k8s.io";

  private final Authorizer authorizer;
  private final RbacAuthorizer rules;
  private final AdmissionObjectLookup roles;
  private final AdmissionObjectLookup clusterRoles;

  public RbacEscalationAdmission(
      Authorizer authorizer,
      RbacAuthorizer rules,
      AdmissionObjectLookup roles,
      AdmissionObjectLookup clusterRoles) {
    this.authorizer = authorizer;
    this.rules = rules;
    this.roles = roles;
    this.clusterRoles = clusterRoles;
  }

  @Override
  public void validate(AdmissionRequest request) {
    ResourceCall call = request.call();
    JsonObject object = request.object();
    boolean isMaster = call.user().groups().contains(ApiUserInfo.MASTERS_GROUP);
    if (object == null || isMaster || !call.type().group().equals(GROUP)) {
      return;
    }
    JsonObject old = request.old();
    if (old != null && withoutGcFields(old).equals(withoutGcFields(object))) {
      return;
    }
    switch (call.type().plural()) {
      case "roles", "clusterroles" -> {
        if (!isAuthorized(
            call, "escalate", call.type().plural(), ObjectMetadataAccessor.name(object))) {
          requireRulesHeld(call, RbacRule.ofRole(object));
          if (object.has("aggregationRule") || (old != null && old.has("aggregationRule"))) {
            // An aggregated role can pick up any future role.
            requireRulesHeld(call, RbacRule.FULL_ACCESS);
          }
        }
      }
      case "rolebindings", "clusterrolebindings" -> validateBinding(call, object);
      default -> {
        // No other resource in the group grants permissions.
      }
    }
  }

  private void validateBinding(ResourceCall call, JsonObject object) {
    JsonObject reference = object.ensureObject("roleRef");
    String kind = reference.string("kind", "");
    String name = reference.string("name", "");
    boolean isClusterRole = kind.equals("ClusterRole");
    if (!isAuthorized(call, "bind", isClusterRole ? "clusterroles" : "roles", name)) {
      AdmissionObjectLookup lookup = isClusterRole ? clusterRoles : roles;
      JsonObject role = lookup.find(isClusterRole ? "" : call.namespace(), name);
      if (role == null) {
        // The role could be created later with any permissions.
        throw lookup.resource().notFound(name);
      }
      requireRulesHeld(call, RbacRule.ofRole(role));
    }
  }

  /** Returns a copy without the metadata that the garbage collector's updates change. */
  private static JsonObject withoutGcFields(JsonObject object) {
    JsonObject copy = object.deepCopy();
    JsonObject metadata = copy.ensureObject("metadata");
    List.of("finalizers", "ownerReferences", "managedFields", "resourceVersion")
        .forEach(metadata::remove);
    return copy;
  }

  private boolean isAuthorized(ResourceCall call, String verb, String plural, String name) {
    AuthorizationAttributes attributes =
        AuthorizationAttributes.ofResource(
            call.user(), verb, GROUP, plural, call.namespace(), name);
    return authorizer.allows(attributes);
  }

  private void requireRulesHeld(ResourceCall call, List<RbacRule> requested) {
    List<RbacRule> owned = rules.rulesFor(call.user(), call.namespace());
    List<String> missing = new ArrayList<>();
    for (RbacRule rule : requested) {
      if (!RbacRule.covers(owned, rule)) {
        missing.add(rule.toObject().toString());
      }
    }
    if (!missing.isEmpty()) {
      throw call.forbidden(
          "user \""
              + call.user().name()
              + "\" (groups="
              + call.user().groups()
              + ") is attempting to grant RBAC permissions not currently held:\n"
              + String.join("\n", missing));
    }
  }
}
