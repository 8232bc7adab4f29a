package kontiki.orchestrator.apiserver.admission;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.authorization.Rule;
import kontiki.orchestrator.apiserver.authorization.RuleResolver;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;

/**
 * Prevents RBAC privilege escalation. To write a role, a user needs all its permissions or the
 * escalate verb. To bind a role, a user needs all its permissions or the bind verb
 * (https://kubernetes.io/docs/reference/access-authn-authz/rbac/#privilege-escalation-prevention-and-bootstrapping).
 */
public final class EscalationGuard implements AdmissionPlugin {
  private static final String GROUP = "rbac.authorization.k8s.io";

  private static final List<String> ALL = List.of("*");
  private static final List<Rule> EVERYTHING =
      List.of(
          new Rule(ALL, ALL, ALL, List.of(), List.of()),
          new Rule(ALL, List.of(), List.of(), List.of(), ALL));

  private final Authorizer authorizer;
  private final RuleResolver rules;
  private final Lookup roles;
  private final Lookup clusterRoles;

  public EscalationGuard(
      Authorizer authorizer, RuleResolver rules, Lookup roles, Lookup clusterRoles) {
    this.authorizer = authorizer;
    this.rules = rules;
    this.roles = roles;
    this.clusterRoles = clusterRoles;
  }

  @Override
  public String name() {
    return "RBACEscalation";
  }

  @Override
  public void validate(AdmissionRequest request) {
    Call call = request.call();
    JsonObject object = request.object();
    boolean isMaster = call.user().groups().contains(User.MASTERS_GROUP);
    if (object == null || isMaster || !call.type().group().equals(GROUP)) {
      return;
    }
    JsonObject old = request.old();
    if (old != null && substance(old).equals(substance(object))) {
      return;
    }
    switch (call.type().plural()) {
      case "roles", "clusterroles" -> {
        if (!may(call, "escalate", call.type().plural(), ObjectMeta.name(object))) {
          check(call, rulesOf(object));
          if (object.has("aggregationRule") || (old != null && old.has("aggregationRule"))) {
            // An aggregated role can pick up any future role.
            check(call, EVERYTHING);
          }
        }
      }
      case "rolebindings", "clusterrolebindings" -> binding(call, object);
      default -> {
        // No other resource in the group grants permissions.
      }
    }
  }

  private void binding(Call call, JsonObject object) {
    JsonObject reference = object.ensureObject("roleRef");
    String kind = reference.string("kind", "");
    String name = reference.string("name", "");
    boolean everywhere = kind.equals("ClusterRole");
    if (!may(call, "bind", everywhere ? "clusterroles" : "roles", name)) {
      Lookup lookup = everywhere ? clusterRoles : roles;
      JsonObject role = lookup.find(everywhere ? "" : call.namespace(), name);
      if (role == null) {
        // The role could be created later with any permissions.
        throw lookup.resource().notFound(name);
      }
      check(call, rulesOf(role));
    }
  }

  private static List<Rule> rulesOf(JsonObject role) {
    return role.objects("rules").stream().map(Rule::of).toList();
  }

  /**
   * Returns a copy without the metadata that changes when the garbage collector updates the object.
   */
  private static JsonObject substance(JsonObject object) {
    JsonObject rest = object.deepCopy();
    JsonObject metadata = rest.ensureObject("metadata");
    List.of("finalizers", "ownerReferences", "managedFields", "resourceVersion")
        .forEach(metadata::remove);
    return rest;
  }

  private boolean may(Call call, String verb, String plural, String name) {
    Attributes attributes =
        Attributes.ofResource(call.user(), verb, GROUP, plural, call.namespace(), name);
    return authorizer.decide(attributes) instanceof Decision.Allow;
  }

  private void check(Call call, List<Rule> wanted) {
    List<Rule> owned = rules.rulesFor(call.user(), call.namespace());
    List<String> missing = new ArrayList<>();
    for (Rule rule : wanted) {
      if (!Rule.covers(owned, rule)) {
        missing.add(rule.toObject().toString());
      }
    }
    if (!missing.isEmpty()) {
      throw call.resource()
          .forbidden(
              call.name(),
              "user \""
                  + call.user().name()
                  + "\" (groups="
                  + call.user().groups()
                  + ") is attempting to grant RBAC permissions not currently held:\n"
                  + String.join("\n", missing));
    }
  }
}
