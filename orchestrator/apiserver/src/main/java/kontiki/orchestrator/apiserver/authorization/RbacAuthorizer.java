package kontiki.orchestrator.apiserver.authorization;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;

/**
 * Implements RBAC using the roles and bindings in the watch caches. Keeps an index that is rebuilt
 * when any of them changes. Thread-safe.
 */
public final class RbacAuthorizer implements Authorizer {

  private final WatchCache roles;
  private final WatchCache roleBindings;
  private final WatchCache clusterRoles;
  private final WatchCache clusterRoleBindings;
  private volatile Index index = new Index(-1, List.of(), Map.of());

  public RbacAuthorizer(
      WatchCache roles,
      WatchCache roleBindings,
      WatchCache clusterRoles,
      WatchCache clusterRoleBindings) {
    this.roles = roles;
    this.roleBindings = roleBindings;
    this.clusterRoles = clusterRoles;
    this.clusterRoleBindings = clusterRoleBindings;
  }

  /** A binding's subjects and the rules of its role. */
  private record Binding(
      String name, String role, List<JsonObject> subjects, List<RbacRule> rules) {}

  /** An index, with the caches' total change count when it was built. */
  private record Index(
      long changes, List<Binding> clusterBindings, Map<String, List<Binding>> namespaceBindings) {}

  @Override
  public AuthorizationDecision decide(AuthorizationAttributes request) {
    Index snapshot = current();
    for (Binding binding : snapshot.clusterBindings()) {
      if (appliesTo(binding, "", request.user()) && allows(binding, request)) {
        return allowed(binding, "", request.user());
      }
    }
    if (!request.namespace().isEmpty()) {
      for (Binding binding :
          snapshot.namespaceBindings().getOrDefault(request.namespace(), List.of())) {
        if (appliesTo(binding, request.namespace(), request.user()) && allows(binding, request)) {
          return allowed(binding, request.namespace(), request.user());
        }
      }
    }
    return new AuthorizationDecision.NoOpinion("");
  }

  private static boolean allows(Binding binding, AuthorizationAttributes request) {
    return binding.rules().stream().anyMatch(rule -> rule.allows(request));
  }

  /**
   * @param namespace that of the binding; empty for a ClusterRoleBinding
   */
  private static AuthorizationDecision allowed(
      Binding binding, String namespace, ApiUserInfo user) {
    JsonObject subject =
        binding.subjects().stream()
            .filter(each -> isSubject(each, namespace, user))
            .findFirst()
            .orElseThrow();
    String kind = subject.string("kind", "");
    String subjectName =
        subject.string("name", "")
            + (kind.equals("ServiceAccount") ? "/" + subject.string("namespace", namespace) : "");
    String bindingName =
        namespace.isEmpty()
            ? "ClusterRoleBinding \"" + binding.name()
            : "RoleBinding \"" + binding.name() + "/" + namespace;
    return new AuthorizationDecision.Allow(
        "RBAC: allowed by "
            + bindingName
            + "\" of "
            + binding.role()
            + " to "
            + kind
            + " \""
            + subjectName
            + "\"");
  }

  /** Returns a user's rules in a namespace, or only cluster-wide ones for an empty namespace. */
  public List<RbacRule> rulesFor(ApiUserInfo user, String namespace) {
    Index snapshot = current();
    List<RbacRule> rules = new ArrayList<>();
    for (Binding binding : snapshot.clusterBindings()) {
      if (appliesTo(binding, "", user)) {
        rules.addAll(binding.rules());
      }
    }
    for (Binding binding : snapshot.namespaceBindings().getOrDefault(namespace, List.of())) {
      if (appliesTo(binding, namespace, user)) {
        rules.addAll(binding.rules());
      }
    }
    return rules;
  }

  private static boolean appliesTo(Binding binding, String namespace, ApiUserInfo user) {
    return binding.subjects().stream().anyMatch(subject -> isSubject(subject, namespace, user));
  }

  private static boolean isSubject(JsonObject subject, String namespace, ApiUserInfo user) {
    String name = subject.string("name", "");
    return switch (subject.string("kind", "")) {
      case "User" -> user.name().equals(name);
      case "Group" -> user.groups().contains(name);
      case "ServiceAccount" -> {
        String subjectNamespace = subject.string("namespace", namespace);
        yield !subjectNamespace.isEmpty()
            && user.name()
                .equals(ApiUserInfo.SERVICE_ACCOUNT_PREFIX + subjectNamespace + ":" + name);
      }
      default -> false;
    };
  }

  private Index current() {
    long changes =
        roles.changes()
            + roleBindings.changes()
            + clusterRoles.changes()
            + clusterRoleBindings.changes();
    Index cached = index;
    if (cached.changes() == changes) {
      return cached;
    }
    Index rebuilt = build(changes);
    index = rebuilt;
    return rebuilt;
  }

  private Index build(long changes) {
    Map<String, List<RbacRule>> rules = new HashMap<>();
    for (CachedObject each : clusterRoles.all()) {
      rules.put(roleKey("ClusterRole", "", each.name()), RbacRule.ofRole(each.tree()));
    }
    for (CachedObject each : roles.all()) {
      rules.put(roleKey("Role", each.namespace(), each.name()), RbacRule.ofRole(each.tree()));
    }
    List<Binding> cluster = new ArrayList<>();
    for (CachedObject each : clusterRoleBindings.all()) {
      cluster.add(binding(each, rules));
    }
    Map<String, List<Binding>> byNamespace = new HashMap<>();
    for (CachedObject each : roleBindings.all()) {
      byNamespace
          .computeIfAbsent(each.namespace(), namespace -> new ArrayList<>())
          .add(binding(each, rules));
    }
    return new Index(changes, cluster, byNamespace);
  }

  private static Binding binding(CachedObject object, Map<String, List<RbacRule>> rules) {
    JsonObject tree = object.tree();
    JsonObject reference = tree.ensureObject("roleRef");
    String kind = reference.string("kind", "");
    String name = reference.string("name", "");
    String key = roleKey(kind, object.namespace(), name);
    return new Binding(
        object.name(),
        kind + " \"" + name + "\"",
        tree.objects("subjects"),
        rules.getOrDefault(key, List.of()));
  }

  private static String roleKey(String kind, String namespace, String name) {
    return kind.equals("ClusterRole") ? kind + "/" + name : kind + "/" + namespace + "/" + name;
  }
}
