package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;

/** Tests that controllers preserve status conditions set by other clients. */
class ForeignConditionsTest {
  private static final Map<String, String> LABELS = Map.of("app", "web");

  private static final Map<String, Object> FOREIGN_CONDITION =
      Map.of("type", "Theirs", "status", "True", "reason", "Test", "message", "by a test");

  private final ControllerSimulation sim = new ControllerSimulation(17);

  @Test
  void deploymentPreservesForeignConditions() {
    Deployment deployment =
        new DeploymentBuilder()
            .withNewMetadata()
            .withName("web")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withReplicas(0)
            .withNewSelector()
            .withMatchLabels(LABELS)
            .endSelector()
            .withTemplate(WorkloadFixtures.template("web", "one"))
            .endSpec()
            .build();
    assertPreserved(Deployment.class, deployment, Map.of("minReadySeconds", 1));
  }

  @Test
  void daemonSetPreservesForeignConditions() {
    DaemonSet set =
        new DaemonSetBuilder()
            .withNewMetadata()
            .withName("web")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNewSelector()
            .withMatchLabels(LABELS)
            .endSelector()
            .withTemplate(WorkloadFixtures.template("web", "one"))
            .endSpec()
            .build();
    assertPreserved(DaemonSet.class, set, Map.of("minReadySeconds", 1));
  }

  @Test
  void disruptionBudgetPreservesForeignConditions() {
    PodDisruptionBudget budget =
        new PodDisruptionBudgetBuilder()
            .withNewMetadata()
            .withName("web")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withMaxUnavailable(new IntOrString(1))
            .withNewSelector()
            .withMatchLabels(LABELS)
            .endSelector()
            .endSpec()
            .build();
    assertPreserved(PodDisruptionBudget.class, budget, Map.of("maxUnavailable", 2));
  }

  private <T extends HasMetadata> void assertPreserved(
      Class<T> type, T object, Map<String, Object> change) {
    Resource<T> all = sim.client.resource(type).inNamespace("default");
    all.create(object);
    sim.settle(() -> isObserved(all.get("web")));
    all.mergePatchStatus("web", Map.of("status", Map.of("conditions", List.of(FOREIGN_CONDITION))));
    all.mergePatch("web", Map.of("spec", change));
    sim.settle(() -> isObserved(all.get("web")));
    assertThat(String.valueOf(status(all.get("web")).get("conditions"))).contains("type=Theirs");
  }

  private static boolean isObserved(HasMetadata object) {
    Object observed = status(object).get("observedGeneration");
    return observed instanceof Number number
        && Objects.equals(number.longValue(), object.getMetadata().getGeneration());
  }

  private static Map<?, ?> status(HasMetadata object) {
    return Json.map(object).get("status") instanceof Map<?, ?> status ? status : Map.of();
  }
}
