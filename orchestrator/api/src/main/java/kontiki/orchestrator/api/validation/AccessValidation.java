package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates RBAC roles, role bindings and CertificateSigningRequests. Stateless. */
final class AccessValidation {
  private static final String RBAC = "rbac.authorization.k8s.io";

  private AccessValidation() {}

  static void role(Part role, @Nullable JsonObject old) {
    role.parts("rules").forEach(rule -> rule(rule, true));
  }

  static void clusterRole(Part role, @Nullable JsonObject old) {
    role.parts("rules").forEach(rule -> rule(rule, false));
    if (!role.has("aggregationRule")) {
      return;
    }
    Part aggregation = role.part("aggregationRule");
    List<Part> selectors = aggregation.parts("clusterRoleSelectors");
    if (selectors.isEmpty()) {
      aggregation.required(
          "clusterRoleSelectors",
          "at least one clusterRoleSelector required if aggregationRule is non-nil");
    }
    selectors.forEach(LabelRules::selector);
  }

  private static void rule(Part rule, boolean namespaced) {
    if (rule.texts("verbs").isEmpty()) {
      rule.required("verbs", "verbs must contain at least one value");
    }
    boolean groups = !rule.texts("apiGroups").isEmpty();
    boolean resources = !rule.texts("resources").isEmpty();
    List<String> urls = rule.texts("nonResourceURLs");
    if (!urls.isEmpty()) {
      if (namespaced) {
        rule.invalid("nonResourceURLs", urls, "namespaced rules cannot apply to non-resource URLs");
      }
      if (groups || resources || !rule.texts("resourceNames").isEmpty()) {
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

  static void roleBinding(Part binding, @Nullable JsonObject old) {
    binding(binding, old, List.of("Role", "ClusterRole"), true);
  }

  static void clusterRoleBinding(Part binding, @Nullable JsonObject old) {
    binding(binding, old, List.of("ClusterRole"), false);
  }

  private static void binding(
      Part binding, @Nullable JsonObject old, List<String> kinds, boolean namespaced) {
    Part role = binding.part("roleRef");
    only(role, "apiGroup", List.of(RBAC));
    only(role, "kind", kinds);
    role.presentAndFormed("name", Names::pathSegment);
    binding.parts("subjects").forEach(subject -> subject(subject, namespaced));
    if (old != null && !role.fields().equals(old.get("roleRef"))) {
      binding.invalid("roleRef", role.fields(), "cannot change roleRef");
    }
  }

  /**
   * Checks that a field has one of the supported values. A missing field is treated as an empty
   * string.
   */
  private static void only(Part part, String name, List<String> supported) {
    if (!supported.contains(part.text(name))) {
      part.unsupported(name, part.text(name), supported);
    }
  }

  private static void subject(Part subject, boolean namespaced) {
    subject.present("name");
    switch (subject.text("kind")) {
      case "ServiceAccount" -> {
        subject.formed("name", Names::dnsSubdomain);
        only(subject, "apiGroup", List.of(""));
        if (!namespaced) {
          subject.present("namespace");
        }
      }
      case "User", "Group" -> only(subject, "apiGroup", List.of(RBAC));
      default -> only(subject, "kind", List.of("ServiceAccount", "User", "Group"));
    }
  }

  static void certificate(Part request, @Nullable JsonObject old) {
    Part spec = request.part("spec");
    if (spec.text("request").isEmpty()) {
      spec.invalid("request", "", "PEM block type must be CERTIFICATE REQUEST");
    }
    if (spec.texts("usages").isEmpty()) {
      spec.required("usages", "");
    }
    SignerNames.check(spec, "signerName");
    Long seconds = spec.number("expirationSeconds");
    if (seconds != null && seconds < 600) {
      spec.invalid(
          "expirationSeconds",
          seconds,
          "may not specify a duration less than 600 seconds (10 minutes)");
    }
  }
}
