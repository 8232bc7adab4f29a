package kontiki.orchestrator.apiserver.admission.policy;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionRule;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionSelectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@code matchConstraints} of a policy or the {@code matchResources} of a binding. Immutable.
 *
 * @param equivalent whether the rules also match other versions of a resource
 */
record MatchResources(
    List<NamedRule> rules,
    List<NamedRule> excluded,
    AdmissionSelectors selectors,
    boolean equivalent) {
  /** A rule and the object names it applies to. An empty list matches all names. */
  record NamedRule(AdmissionRule rule, List<String> names) {
    private static List<NamedRule> all(List<JsonObject> rules) {
      return rules.stream()
          .map(each -> new NamedRule(AdmissionRule.of(each), each.strings("resourceNames")))
          .toList();
    }
  }

  /** Throws IllegalArgumentException if a selector is malformed. */
  static MatchResources of(JsonObject tree) {
    return new MatchResources(
        NamedRule.all(tree.objects("resourceRules")),
        NamedRule.all(tree.objects("excludeResourceRules")),
        AdmissionSelectors.of(tree),
        !tree.string("matchPolicy", "").equals("Exact"));
  }

  /** Returns the matched resource version, or null if the request does not match. */
  @Nullable ResourceType match(AdmissionMatcher matcher, AdmissionRequest request) {
    if (!excluded.isEmpty() && match(excluded, matcher, request) != null) {
      return null;
    }
    ResourceType type = rules.isEmpty() ? request.call().type() : match(rules, matcher, request);
    return type != null && matcher.matches(selectors, request) ? type : null;
  }

  private @Nullable ResourceType match(
      List<NamedRule> named, AdmissionMatcher matcher, AdmissionRequest request) {
    String name = request.call().name();
    List<AdmissionRule> applicable =
        named.stream()
            .filter(each -> each.names().isEmpty() || each.names().contains(name))
            .map(NamedRule::rule)
            .toList();
    return matcher.matchRules(applicable, equivalent, request);
  }
}
