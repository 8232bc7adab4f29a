package kontiki.orchestrator.apiserver.admission.matching;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * One entry in the {@code rules} of a webhook or policy, which selects the requests it applies to.
 * Immutable.
 *
 * @param resources for example {@code pods}, {@code pods/status}, {@code *} or {@code *}{@code
 *     /scale}
 * @param scope Cluster, Namespaced or {@code *}
 */
public record AdmissionRule(
    List<String> operations,
    List<String> groups,
    List<String> versions,
    List<String> resources,
    String scope) {
  public static AdmissionRule of(JsonObject rule) {
    return new AdmissionRule(
        rule.strings("operations"),
        rule.strings("apiGroups"),
        rule.strings("apiVersions"),
        rule.strings("resources"),
        rule.string("scope", "*"));
  }

  public boolean matches(String operation, ResourceType type, String subresource) {
    return has(operations, operation)
        && has(groups, type.group())
        && has(versions, type.version())
        && resources.stream().anyMatch(each -> matches(each, type.plural(), subresource))
        && switch (scope) {
          case "Cluster" -> !type.namespaced();
          case "Namespaced" -> type.namespaced();
          default -> true;
        };
  }

  private static boolean has(List<String> pattern, String value) {
    return pattern.contains("*") || pattern.contains(value);
  }

  private static boolean matches(String pattern, String resource, String subresource) {
    int slash = pattern.indexOf('/');
    String patternResource = slash < 0 ? pattern : pattern.substring(0, slash);
    String patternSubresource = slash < 0 ? "" : pattern.substring(slash + 1);
    return (patternResource.equals("*") || patternResource.equals(resource))
        && (patternSubresource.equals("*") || patternSubresource.equals(subresource));
  }
}
