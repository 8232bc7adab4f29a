package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates RBAC roles and role bindings. Stateless. */
final class RbacValidation {
  private static final String RBAC = "rbac.authorization.k8s.io";

  private RbacValidation() {}

  static void role(ValidatedObjectView role, @Nullable JsonObject old) {
    role.children("rules").forEach(rule -> rule(rule, true));
  }

  static void clusterRole(ValidatedObjectView role, @Nullable JsonObject old) {
    role.children("rules").forEach(rule -> rule(rule, false));
    if (!role.has("aggregationRule")) {
      return;
    }
    ValidatedObjectView aggregation = role.child("aggregationRule");
    List<ValidatedObjectView> selectors =
        aggregation.requireChildren(
            "clusterRoleSelectors",
            "at least one clusterRoleSelector required if aggregationRule is non-nil");
    for (ValidatedObjectView selector : selectors) {
      int before = selector.errors().size();
      LabelValidation.selector(selector);
      if (selector.errors().size() > before) {
        selector.invalid("", null, "invalid label selector.");
      }
    }
  }

  private static void rule(ValidatedObjectView rule, boolean namespaced) {
    rule.requireStrings("verbs", "verbs must contain at least one value");
    boolean groups = !rule.strings("apiGroups").isEmpty();
    boolean resources = !rule.strings("resources").isEmpty();
    List<String> urls = rule.strings("nonResourceURLs");
    if (!urls.isEmpty()) {
      if (namespaced) {
        rule.invalid("nonResourceURLs", urls, "namespaced rules cannot apply to non-resource URLs");
      }
      if (groups || resources || !rule.strings("resourceNames").isEmpty()) {
        rule.invalid(
            "nonResourceURLs",
            urls,
            "rules cannot apply to both regular resources and non-resource URLs");
      }
      return;
    }
    if (!groups) {
      rule.required("apiGroups", "resource rules must supply at least one api group");
    }
    if (!resources) {
      rule.required("resources", "resource rules must supply at least one resource");
    }
  }

  static void roleBinding(ValidatedObjectView binding, @Nullable JsonObject old) {
    binding(binding, old, List.of("Role", "ClusterRole"), true);
  }

  static void clusterRoleBinding(ValidatedObjectView binding, @Nullable JsonObject old) {
    binding(binding, old, List.of("ClusterRole"), false);
  }

  private static void binding(
      ValidatedObjectView binding,
      @Nullable JsonObject old,
      List<String> kinds,
      boolean namespaced) {
    ValidatedObjectView role = binding.child("roleRef");
    role.requireSupported("apiGroup", List.of(RBAC));
    role.requireSupported("kind", kinds);
    role.requireFormat("name", Names::pathSegment);
    binding.children("subjects").forEach(subject -> subject(subject, namespaced));
    if (old != null && !role.fields().equals(old.get("roleRef"))) {
      binding.invalid("roleRef", role.fields(), "cannot change roleRef");
    }
  }

  private static void subject(ValidatedObjectView subject, boolean namespaced) {
    subject.requireNonEmpty("name");
    switch (subject.string("kind")) {
      case "ServiceAccount" -> {
        subject.checkFormat("name", Names::dnsSubdomain);
        subject.requireSupported("apiGroup", List.of(""));
        if (!namespaced) {
          subject.requireNonEmpty("namespace");
        }
      }
      case "User", "Group" -> subject.requireSupported("apiGroup", List.of(RBAC));
      default -> subject.requireSupported("kind", List.of("ServiceAccount", "User", "Group"));
    }
  }
}
