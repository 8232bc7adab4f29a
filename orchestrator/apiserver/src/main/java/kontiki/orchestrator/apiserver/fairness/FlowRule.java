package kontiki.orchestrator.apiserver.fairness;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Rule;

/**
 * A {@code flowcontrol/v1 PolicyRulesWithSubjects}: the subjects and requests that a flow schema
 * matches.
 */
record FlowRule(List<Subject> subjects, List<Target> targets, List<Rule> paths) {
  private static final String ALL = "*";

  /**
   * @param kind User, Group or ServiceAccount
   * @param namespace used only for a service account
   */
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

    boolean matches(User user) {
      if (!kind.equals("ServiceAccount")) {
        return name.equals(ALL)
            || (kind.equals("User") ? user.name().equals(name) : user.groups().contains(name));
      }
      String account = User.SERVICE_ACCOUNT_PREFIX + namespace + ":";
      return name.equals(ALL)
          ? user.name().startsWith(account)
          : user.name().equals(account + name);
    }
  }

  /**
   * @param clusterWide whether requests without a namespace also match
   */
  private record Target(Rule rule, List<String> namespaces, boolean clusterWide) {
    static Target of(JsonObject rule) {
      return new Target(Rule.of(rule), rule.strings("namespaces"), rule.bool("clusterScope"));
    }

    boolean matches(Attributes request) {
      boolean inScope =
          request.namespace().isEmpty()
              ? clusterWide
              : namespaces.contains(ALL) || namespaces.contains(request.namespace());
      return inScope && rule.allows(request);
    }
  }

  static FlowRule of(JsonObject rule) {
    return new FlowRule(
        rule.objects("subjects").stream().map(Subject::of).toList(),
        rule.objects("resourceRules").stream().map(Target::of).toList(),
        rule.objects("nonResourceRules").stream().map(Rule::of).toList());
  }

  boolean matches(Attributes request) {
    for (Subject subject : subjects) {
      if (subject.matches(request.user())) {
        return request.resourceRequest()
            ? targets.stream().anyMatch(target -> target.matches(request))
            : paths.stream().anyMatch(path -> path.allows(request));
      }
    }
    return false;
  }
}
