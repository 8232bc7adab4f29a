package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an aggregated ClusterRole tracks the rules of the roles that it selects. */
class ClusterRoleSimulationTest {
  private static Resource<ClusterRole> roles(ControllerSimulation simulation) {
    return simulation.client.resource(ClusterRole.class);
  }

  private static ClusterRoleBuilder role(String name, String... labels) {
    Map<String, String> all = new TreeMap<>();
    for (String label : labels) {
      all.put("to-" + label, "true");
    }
    return new ClusterRoleBuilder().withNewMetadata().withName(name).withLabels(all).endMetadata();
  }

  /** Builds a role that aggregates the roles with a label. */
  private static ClusterRole aggregatedRole(String name, String... labels) {
    return role(name, labels)
        .withNewAggregationRule()
        .addNewClusterRoleSelector()
        .addToMatchLabels("to-" + name, "true")
        .endClusterRoleSelector()
        .endAggregationRule()
        .build();
  }

  private static PolicyRule reads(String resource) {
    return new PolicyRuleBuilder()
        .withVerbs("get")
        .withApiGroups("")
        .withResources(resource)
        .build();
  }

  private static List<String> resources(ControllerSimulation simulation, String role) {
    return roles(simulation).get(role).getRules().stream()
        .flatMap(rule -> rule.getResources().stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aggregatesTransitively(long seed) {
    ControllerSimulation simulation = new ControllerSimulation(seed);
    roles(simulation).create(aggregatedRole("admin"));
    roles(simulation).create(aggregatedRole("view", "admin"));
    roles(simulation).create(role("a", "view").addToRules(reads("pods"), reads("nodes")).build());
    roles(simulation).create(role("b", "view").addToRules(reads("pods")).build());
    roles(simulation).create(role("c").addToRules(reads("secrets")).build());
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> resources(simulation, "admin").equals(List.of("pods", "nodes")));
    assertThat(resources(simulation, "view")).containsExactly("pods", "nodes");
    roles(simulation).delete("a", DeleteOptions.DEFAULT);
    roles(simulation).mergePatch("view", Map.of("rules", List.of(reads("secrets"))));
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> resources(simulation, "admin").equals(List.of("pods")));
    assertThat(resources(simulation, "view")).containsExactly("pods");
  }

  /** GitOps tools are configured to ignore the fields of this manager. */
  @Test
  void writesRulesWithFieldManagerOfKubernetes() {
    ControllerSimulation simulation = new ControllerSimulation(6);
    roles(simulation).create(aggregatedRole("view"));
    roles(simulation).create(role("a", "view").addToRules(reads("pods")).build());
    List<String> paths = new ArrayList<>();
    simulation.forbid(path -> !paths.add(path));
    simulation.settle(() -> resources(simulation, "view").equals(List.of("pods")));
    assertThat(paths)
        .anyMatch(path -> path.endsWith("/view?fieldManager=clusterrole-aggregation-controller"));
  }

  @Test
  void nonAggregatedRolesKeepTheirRules() {
    ControllerSimulation simulation = new ControllerSimulation(5);
    roles(simulation).create(role("a", "a").addToRules(reads("pods")).build());
    simulation.run(500);
    assertThat(resources(simulation, "a")).containsExactly("pods");
  }
}
