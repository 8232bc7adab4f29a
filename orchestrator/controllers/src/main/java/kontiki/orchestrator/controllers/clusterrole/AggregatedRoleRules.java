package kontiki.orchestrator.controllers.clusterrole;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.objects.LabelSelectors;

/** Computes the rules of a ClusterRole from its {@code aggregationRule}. Pure. */
final class AggregatedRoleRules {
  private AggregatedRoleRules() {}

  static boolean isAggregated(ClusterRole role) {
    return role.getAggregationRule() != null;
  }

  /**
   * Returns the role's desired rules without duplicates, ordered by selector and then by role name.
   * Returns empty if the role is up to date or not aggregated.
   */
  static Optional<List<PolicyRule>> decide(ClusterRole role, List<ClusterRole> all) {
    if (!isAggregated(role)) {
      return Optional.empty();
    }
    String name = role.getMetadata().getName();
    List<ClusterRole> others =
        all.stream()
            .filter(other -> !other.getMetadata().getName().equals(name))
            .sorted(Comparator.comparing(other -> other.getMetadata().getName()))
            .toList();
    Set<PolicyRule> rules = new LinkedHashSet<>();
    for (LabelSelector selector : role.getAggregationRule().getClusterRoleSelectors()) {
      others.stream()
          .filter(other -> LabelSelectors.matches(selector, other))
          .forEach(other -> rules.addAll(other.getRules()));
    }
    List<PolicyRule> desired = List.copyOf(rules);
    return desired.equals(role.getRules()) ? Optional.empty() : Optional.of(desired);
  }
}
