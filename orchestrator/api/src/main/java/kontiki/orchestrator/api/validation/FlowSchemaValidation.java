package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates FlowSchemas (kubernetes, pkg/apis/flowcontrol/validation). Stateless. */
final class FlowSchemaValidation {
  private static final long MAX_PRECEDENCE = 10_000;
  private static final String ALL = "*";
  private static final List<String> VERBS =
      List.of(
          "create",
          "delete",
          "deletecollection",
          "get",
          "list",
          "patch",
          "proxy",
          "update",
          "watch");

  private static final List<String> SUBJECT_KINDS = List.of("Group", "ServiceAccount", "User");

  /** The specs of the mandatory schemas, by name. */
  private static final Map<String, JsonObject> FIXED_SPECS =
      Map.of(
          "exempt",
          matchAll("exempt", 1, "system:masters"),
          "catch-all",
          matchAll("catch-all", MAX_PRECEDENCE, "system:unauthenticated", "system:authenticated")
              .put("distinguisherMethod", JsonObject.of("type", "ByUser")));

  private FlowSchemaValidation() {}

  private static JsonObject matchAll(String level, long precedence, String... groups) {
    JsonObject rule =
        Json.parseObject(
            """
            {"resourceRules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"],
                                "clusterScope": true, "namespaces": ["*"]}],
             "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}]}
            """);
    for (String group : groups) {
      rule.ensureList("subjects")
          .add(JsonObject.of("kind", "Group", "group", JsonObject.of("name", group)));
    }
    return new JsonObject()
        .put("priorityLevelConfiguration", JsonObject.of("name", level))
        .put("matchingPrecedence", precedence)
        .put("rules", JsonArray.of(rule));
  }

  static void flowSchema(ValidatedObjectView schema, @Nullable JsonObject old) {
    ValidatedObjectView spec = schema.child("spec");
    String name = schema.child("metadata").string("name");
    long precedence = spec.number("matchingPrecedence", 0);
    if (precedence <= 0) {
      spec.invalid("matchingPrecedence", precedence, "must be a positive value");
    } else if (precedence > MAX_PRECEDENCE) {
      spec.invalid("matchingPrecedence", "must not be greater than " + MAX_PRECEDENCE);
    } else if (precedence == 1 && !name.equals("exempt")) {
      spec.invalid(
          "matchingPrecedence", "only the schema named 'exempt' may have matchingPrecedence 1");
    }
    List<String> methods = List.of("ByNamespace", "ByUser");
    if (spec.has("distinguisherMethod")
        && !methods.contains(spec.child("distinguisherMethod").string("type"))) {
      spec.unsupported("distinguisherMethod.type", spec.value("distinguisherMethod"), methods);
    }
    ValidatedObjectView level = spec.child("priorityLevelConfiguration");
    level.requireNonEmpty("name", "must reference a priority level");
    level.checkFormat("name", Names::dnsSubdomain);
    spec.children("rules").forEach(FlowSchemaValidation::rule);
    if (FIXED_SPECS.containsKey(name) && !FIXED_SPECS.get(name).equals(spec.fields())) {
      schema.invalid("spec", "spec of '" + name + "' must equal the fixed value");
    }
  }

  private static void rule(ValidatedObjectView rule) {
    rule.requireChildren("subjects", "subjects must contain at least one value")
        .forEach(FlowSchemaValidation::subject);
    if (rule.children("resourceRules").isEmpty() && rule.children("nonResourceRules").isEmpty()) {
      rule.required("", "at least one of resourceRules and nonResourceRules has to be non-empty");
    }
    rule.children("resourceRules").forEach(FlowSchemaValidation::resourceRule);
    rule.children("nonResourceRules").forEach(FlowSchemaValidation::nonResourceRule);
  }

  private static void subject(ValidatedObjectView subject) {
    String kind = subject.string("kind");
    if (!SUBJECT_KINDS.contains(kind)) {
      subject.unsupported("kind", kind, SUBJECT_KINDS);
      return;
    }
    String field = subjectField(kind);
    ValidatedObjectView member = subject.child(field);
    if (!subject.has(field)) {
      member.required("", field + " is required when subject kind is '" + kind + "'");
    } else if (kind.equals("ServiceAccount")) {
      member.requireFormat("name", name -> name.equals(ALL) ? List.of() : Names.dnsSubdomain(name));
      member.requireNonEmpty("namespace", "must specify namespace for service account");
      member.checkFormat("namespace", Names::dnsLabel);
    } else {
      member.requireNonEmpty("name");
    }
    for (String other : List.of("ServiceAccount", "User", "Group")) {
      if (!other.equals(kind)) {
        String name = subjectField(other);
        subject.forbidIfSet(name, name + " is forbidden when subject kind is not '" + other + "'");
      }
    }
  }

  private static String subjectField(String kind) {
    return Character.toLowerCase(kind.charAt(0)) + kind.substring(1);
  }

  private static void resourceRule(ValidatedObjectView rule) {
    verbs(rule);
    rule.requireStrings("apiGroups", "resource rules must supply at least one api group");
    wildcard(rule, "apiGroups", "api groups");
    rule.requireStrings("resources", "resource rules must supply at least one resource");
    wildcard(rule, "resources", "resources");
    if (!rule.bool("clusterScope")) {
      rule.requireStrings(
          "namespaces",
          "resource rules that are not cluster scoped must supply at least one namespace");
    }
    if (!wildcard(rule, "namespaces", "namespaces")) {
      String intro = "each member of this list must be '*' or a DNS-1123 label; ";
      rule.checkEachFormat(
          "namespaces", name -> Names.dnsLabel(name).stream().map(intro::concat).toList());
    }
  }

  private static void nonResourceRule(ValidatedObjectView rule) {
    verbs(rule);
    rule.requireStrings("nonResourceURLs", "nonResourceURLs must contain at least one value");
    if (!wildcard(rule, "nonResourceURLs", "non-resource URLs")) {
      rule.checkEachFormat("nonResourceURLs", FlowSchemaValidation::pathProblems);
    }
  }

  private static List<String> pathProblems(String path) {
    if (path.isEmpty()) {
      return List.of("must not be empty");
    } else if (!path.startsWith("/")) {
      return List.of("must start with slash");
    } else if (path.contains(" ")) {
      return List.of("must not contain white-space");
    } else if (path.contains("//")) {
      return List.of("must not contain double slash");
    }
    boolean misplaced = path.contains(ALL) && !path.matches("[^*]*/\\*");
    return misplaced ? List.of("wildcard can only do suffix matching") : List.of();
  }

  private static void verbs(ValidatedObjectView rule) {
    rule.requireStrings("verbs", "verbs must contain at least one value");
    if (!wildcard(rule, "verbs", "verbs") && !VERBS.containsAll(rule.strings("verbs"))) {
      rule.unsupported("verbs", rule.value("verbs"), VERBS);
    }
  }

  /** Returns whether a list has a wildcard, and checks that it then has nothing else. */
  static boolean wildcard(ValidatedObjectView rule, String name, String noun) {
    List<String> values = rule.strings(name);
    if (values.contains(ALL) && values.size() > 1) {
      rule.invalid(name, "if '*' is present, must not specify other " + noun);
    }
    return values.contains(ALL);
  }
}
