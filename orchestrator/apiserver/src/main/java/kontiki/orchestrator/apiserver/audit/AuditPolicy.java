package kontiki.orchestrator.apiserver.audit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.tree.UnknownFields;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;

/**
 * An {@code audit.k8s.io/v1 Policy}, which sets the audit level of each request. The first matching
 * rule wins, and requests that match no rule are not logged. Pure and immutable.
 */
public record AuditPolicy(List<Rule> rules) {
  private static final String VERSION = "audit.k8s.io/v1";
  private static final String FIELDS =
      "rules omitStages omitManagedFields level users userGroups verbs namespaces resources group"
          + " resourceNames nonResourceURLs";

  /** How much of a request is logged. Each level includes the previous ones. */
  public enum Level {
    NONE("None"),
    METADATA("Metadata"),
    REQUEST("Request"),
    REQUEST_RESPONSE("RequestResponse");

    final String text;

    Level(String text) {
      this.text = text;
    }
  }

  /** The stages of a request at which an event is logged. */
  public enum Stage {
    REQUEST_RECEIVED("RequestReceived"),
    RESPONSE_STARTED("ResponseStarted"),
    RESPONSE_COMPLETE("ResponseComplete"),
    PANIC("Panic");

    final String text;

    Stage(String text) {
      this.text = text;
    }
  }

  /** The audit settings that a rule assigns to matching requests. */
  public record AuditSettings(Level level, Set<Stage> omitted, boolean omitManagedFields) {
    static final AuditSettings NONE = new AuditSettings(Level.NONE, Set.of(), false);
  }

  /** A set of resources in one API group. */
  record GroupResources(String group, List<String> resources, List<String> names) {
    static GroupResources of(JsonObject resources) {
      return new GroupResources(
          resources.string("group", ""),
          items(resources, "resources", String.class),
          items(resources, "resourceNames", String.class));
    }

    boolean matches(AuthorizationAttributes request) {
      return group.equals(request.group())
          && (names.isEmpty() || names.contains(request.name()))
          && (resources.isEmpty() || resources.stream().anyMatch(each -> matches(each, request)));
    }

    private static boolean matches(String pattern, AuthorizationAttributes request) {
      return pattern.equals("*")
          || pattern.equals(request.combinedResource())
          || pattern.equals(request.resource() + "/*")
          || (!request.subresource().isEmpty() && pattern.equals("*/" + request.subresource()));
    }
  }

  /** Empty lists match everything. */
  record Rule(
      AuditSettings settings,
      List<String> users,
      List<String> groups,
      List<String> verbs,
      List<String> namespaces,
      List<GroupResources> resources,
      List<String> paths) {

    boolean matches(AuthorizationAttributes request) {
      boolean userAndVerbMatch =
          (users.isEmpty() || users.contains(request.user().name()))
              && (groups.isEmpty() || groups.stream().anyMatch(request.user().groups()::contains))
              && (verbs.isEmpty() || verbs.contains(request.verb()));
      if (!userAndVerbMatch) {
        return false;
      }
      if (!namespaces.isEmpty() || !resources.isEmpty()) {
        return request.resourceRequest()
            && (namespaces.isEmpty() || namespaces.contains(request.namespace()))
            && (resources.isEmpty() || resources.stream().anyMatch(each -> each.matches(request)));
      }
      return paths.isEmpty()
          || (!request.resourceRequest()
              && paths.stream().anyMatch(path -> pathMatches(path, request.path())));
    }

    private static boolean pathMatches(String pattern, String path) {
      return pattern.endsWith("*")
          ? path.startsWith(pattern.substring(0, pattern.length() - 1))
          : path.equals(pattern);
    }
  }

  public AuditSettings settings(AuthorizationAttributes request) {
    for (Rule rule : rules) {
      if (rule.matches(request)) {
        return rule.settings();
      }
    }
    return AuditSettings.NONE;
  }

  /** Parses a policy in YAML or JSON, or throws IllegalArgumentException if it is invalid. */
  public static AuditPolicy parse(byte[] text) {
    JsonObject policy;
    List<String> duplicates = new ArrayList<>();
    try {
      policy = Yaml.parseObject(text, JsonLimits.REQUEST, duplicates::add);
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("invalid YAML: " + e.getMessage(), e);
    }
    if (!duplicates.isEmpty()) {
      throw new IllegalArgumentException("invalid YAML: " + String.join("; ", duplicates));
    }
    String version = policy.string("apiVersion", "");
    if (!version.equals(VERSION) || !policy.string("kind", "").equals("Policy")) {
      throw new IllegalArgumentException("expected apiVersion: " + VERSION + ", kind: Policy");
    }
    List<String> unknown = UnknownFields.names(policy, FIELDS);
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown fields; correct or remove them: " + String.join(", ", unknown));
    }
    List<Rule> rules = new ArrayList<>();
    for (JsonObject rule : items(policy, "rules", JsonObject.class)) {
      rules.add(rule(policy, rule, "rules[" + rules.size() + "]"));
    }
    if (rules.isEmpty()) {
      throw new IllegalArgumentException("rules: at least one rule is required");
    }
    return new AuditPolicy(List.copyOf(rules));
  }

  /** A rule without one of its conditions would match more requests, and could hide them. */
  private static <T> List<T> items(JsonObject object, String key, Class<T> type) {
    Object value = object.get(key);
    if (value == null) {
      return List.of();
    }
    if (value instanceof JsonArray list && list.stream().allMatch(type::isInstance)) {
      return list.stream().map(type::cast).toList();
    }
    throw new IllegalArgumentException(
        key + ": must be a list of " + (type == String.class ? "strings" : "maps"));
  }

  private static Rule rule(JsonObject policy, JsonObject rule, String fieldPath) {
    Set<Stage> omitted = EnumSet.noneOf(Stage.class);
    omitted.addAll(stages(policy, "omitStages"));
    omitted.addAll(stages(rule, fieldPath + ".omitStages"));
    boolean omitFields =
        rule.has("omitManagedFields")
            ? rule.bool("omitManagedFields")
            : policy.bool("omitManagedFields");
    List<String> paths = items(rule, "nonResourceURLs", String.class);
    boolean ofResources = rule.has("resources") || rule.has("namespaces");
    if (ofResources && !paths.isEmpty()) {
      throw new IllegalArgumentException(
          fieldPath
              + ".nonResourceURLs: rules cannot apply to both resources and non-resource URLs");
    }
    return new Rule(
        new AuditSettings(level(rule, fieldPath), omitted, omitFields),
        items(rule, "users", String.class),
        items(rule, "userGroups", String.class),
        items(rule, "verbs", String.class),
        items(rule, "namespaces", String.class),
        items(rule, "resources", JsonObject.class).stream().map(GroupResources::of).toList(),
        paths);
  }

  private static Level level(JsonObject rule, String fieldPath) {
    String text = rule.string("level", "");
    for (Level level : Level.values()) {
      if (level.text.equals(text)) {
        return level;
      }
    }
    throw new IllegalArgumentException(
        fieldPath + ".level: \"" + text + "\" is not None, Metadata, Request or RequestResponse");
  }

  private static List<Stage> stages(JsonObject of, String field) {
    List<Stage> stages = new ArrayList<>();
    for (String text : items(of, "omitStages", String.class)) {
      stages.add(
          Arrays.stream(Stage.values())
              .filter(stage -> stage.text.equals(text))
              .findFirst()
              .orElseThrow(() ->
                  new IllegalArgumentException(field + ": \"" + text + "\" is not a valid stage")));
    }
    return stages;
  }
}
