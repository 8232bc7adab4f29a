package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** One rule of a role: {@code rbac.authorization.k8s.io/v1 PolicyRule}. Immutable. */
public record RbacRule(
    List<String> verbs,
    List<String> groups,
    List<String> resources,
    List<String> resourceNames,
    List<String> paths) {
  private static final String ALL = "*";

  /** The rules that allow every verb on all resources and non-resource URLs. */
  public static final List<RbacRule> FULL_ACCESS =
      List.of(
          new RbacRule(List.of(ALL), List.of(ALL), List.of(ALL), List.of(), List.of()),
          new RbacRule(List.of(ALL), List.of(), List.of(), List.of(), List.of(ALL)));

  public RbacRule {
    verbs = List.copyOf(verbs);
    groups = List.copyOf(groups);
    resources = List.copyOf(resources);
    resourceNames = List.copyOf(resourceNames);
    paths = List.copyOf(paths);
  }

  public static RbacRule of(JsonObject rule) {
    return new RbacRule(
        rule.strings("verbs"),
        rule.strings("apiGroups"),
        rule.strings("resources"),
        rule.strings("resourceNames"),
        rule.strings("nonResourceURLs"));
  }

  /** Returns the rules of a Role or ClusterRole. */
  public static List<RbacRule> ofRole(JsonObject role) {
    return role.objects("rules").stream().map(RbacRule::of).toList();
  }

  public JsonObject toObject() {
    JsonObject rule = new JsonObject();
    rule.put("verbs", JsonArray.copyOf(verbs));
    rule.putUnlessEmpty("apiGroups", groups);
    rule.putUnlessEmpty("resources", resources);
    rule.putUnlessEmpty("resourceNames", resourceNames);
    rule.putUnlessEmpty("nonResourceURLs", paths);
    return rule;
  }

  public boolean allows(AuthorizationAttributes request) {
    if (!has(verbs, request.verb())) {
      return false;
    }
    if (!request.resourceRequest()) {
      return paths.stream().anyMatch(path -> pathMatches(path, request.path()));
    }
    return has(groups, request.group())
        && resourceMatches(request)
        && (resourceNames.isEmpty() || resourceNames.contains(request.name()));
  }

  private boolean resourceMatches(AuthorizationAttributes request) {
    String combined = request.combinedResource();
    for (String resource : resources) {
      if (resource.equals(ALL) || resource.equals(combined)) {
        return true;
      }
      if (!request.subresource().isEmpty()
          && resource.startsWith("*/")
          && resource.substring(2).equals(request.subresource())) {
        return true;
      }
    }
    return false;
  }

  private static boolean pathMatches(String pattern, String path) {
    return pattern.equals(ALL)
        || pattern.equals(path)
        || (pattern.endsWith(ALL) && path.startsWith(pattern.substring(0, pattern.length() - 1)));
  }

  private static boolean has(List<String> values, String requested) {
    return values.contains(ALL) || values.contains(requested);
  }

  /** Returns whether the held rules allow everything that the requested rule allows. */
  public static boolean covers(List<RbacRule> held, RbacRule requested) {
    // Deduplicate first, because the cost is the product of the list lengths.
    Set<String> paths = Set.copyOf(requested.paths);
    Set<String> groups = Set.copyOf(requested.groups);
    Set<String> resources = Set.copyOf(requested.resources);
    Set<String> names =
        requested.resourceNames.isEmpty() ? Set.of("") : Set.copyOf(requested.resourceNames);
    for (String verb : Set.copyOf(requested.verbs)) {
      for (String path : paths) {
        if (held.stream().noneMatch(rule -> rule.coversPath(verb, path))) {
          return false;
        }
      }
      for (String group : groups) {
        for (String resource : resources) {
          for (String name : names) {
            if (held.stream().noneMatch(r -> r.coversResource(verb, group, resource, name))) {
              return false;
            }
          }
        }
      }
    }
    return true;
  }

  private boolean coversPath(String verb, String path) {
    return has(verbs, verb) && paths.stream().anyMatch(pattern -> pathMatches(pattern, path));
  }

  private boolean coversResource(String verb, String group, String resource, String name) {
    int slash = resource.indexOf('/');
    boolean resourceCovered =
        has(resources, resource)
            || (slash > 0 && resources.contains("*" + resource.substring(slash)));
    return has(verbs, verb)
        && has(groups, group)
        && resourceCovered
        && (resourceNames.isEmpty() || (!name.isEmpty() && resourceNames.contains(name)));
  }
}
