package kontiki.orchestrator.apiserver.fairness;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.RbacRule;

/** The subjects and requests of a flow schema ({@code flowcontrol/v1 PolicyRulesWithSubjects}). */
record FlowSchemaRule(
    List<Subject> subjects, List<ResourceRule> resourceRules, List<RbacRule> nonResourceRules) {
  private static final String ALL = "*";

  /** A User, Group or ServiceAccount. The namespace is used only for a service account. */
  private record Subject(String kind, String namespace, String name) {
    static Subject of(JsonObject subject) {
      String kind = subject.string("kind", "");
      JsonObject of =
          subject.ensureObject(
              switch (kind) {
                case "User" -> "user";
                case "Group" -> "group";
                default -> "serviceAccount";
              });
      return new Subject(kind, of.string("namespace", ""), of.string("name", ""));
    }

    boolean matches(ApiUserInfo user) {
      if (!kind.equals("ServiceAccount")) {
        return name.equals(ALL)
            || (kind.equals("User") ? user.name().equals(name) : user.groups().contains(name));
      }
      String account = ApiUserInfo.SERVICE_ACCOUNT_PREFIX + namespace + ":";
      return name.equals(ALL)
          ? user.name().startsWith(account)
          : user.name().equals(account + name);
    }
  }

  /**
   * @param clusterScope whether requests without a namespace also match
   */
  private record ResourceRule(RbacRule rule, List<String> namespaces, boolean clusterScope) {
    static ResourceRule of(JsonObject rule) {
      return new ResourceRule(
          RbacRule.of(rule), rule.strings("namespaces"), rule.bool("clusterScope"));
    }

    boolean matches(AuthorizationAttributes request) {
      boolean inScope =
          request.namespace().isEmpty()
              ? clusterScope
              : namespaces.contains(ALL) || namespaces.contains(request.namespace());
      return inScope && rule.allows(request);
    }
  }

  static FlowSchemaRule of(JsonObject rule) {
    return new FlowSchemaRule(
        rule.objects("subjects").stream().map(Subject::of).toList(),
        rule.objects("resourceRules").stream().map(ResourceRule::of).toList(),
        rule.objects("nonResourceRules").stream().map(RbacRule::of).toList());
  }

  boolean matches(AuthorizationAttributes request) {
    for (Subject subject : subjects) {
      if (subject.matches(request.user())) {
        return request.resourceRequest()
            ? resourceRules.stream().anyMatch(target -> target.matches(request))
            : nonResourceRules.stream().anyMatch(path -> path.allows(request));
      }
    }
    return false;
  }
}
