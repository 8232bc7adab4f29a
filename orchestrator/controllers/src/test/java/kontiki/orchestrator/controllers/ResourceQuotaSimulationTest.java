package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that quota status tracks actual usage and is not lowered while a write is in flight. */
class ResourceQuotaSimulationTest {
  private static Resource<ResourceQuota> quotas(ControllerSimulation simulation) {
    return simulation.client.resource(ResourceQuota.class).inNamespace("default");
  }

  private static Resource<ConfigMap> configMaps(ControllerSimulation simulation) {
    return simulation.client.resource(ConfigMap.class).inNamespace("default");
  }

  private static ConfigMap configMap(String name) {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .build();
  }

  private static void createQuota(ControllerSimulation simulation) {
    quotas(simulation)
        .create(
            new ResourceQuotaBuilder()
                .withNewMetadata()
                .withName("q")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addToHard("count/configmaps", new Quantity("9"))
                .addToHard("pods", new Quantity("5"))
                .endSpec()
                .build());
  }

  /** Returns {@code status.used} as text. */
  private static String used(ControllerSimulation simulation) {
    ResourceQuota quota = quotas(simulation).get("q");
    Map<String, Quantity> used = quota.getStatus() == null ? null : quota.getStatus().getUsed();
    return used == null ? "" : new TreeMap<>(used).toString();
  }

  @Test
  void releasesUsageOfAQuotaThatIsChargedAllTheTime() {
    ControllerSimulation simulation = new ControllerSimulation(4);
    createQuota(simulation);
    simulation.settle(() -> used(simulation).contains("pods=0"));
    quotas(simulation).mergePatchStatus("q", Map.of("status", Map.of("used", Map.of("pods", "5"))));
    for (int i = 2; i < 12; i++) {
      quotas(simulation)
          .mergePatchStatus(
              "q", Map.of("status", Map.of("used", Map.of("count/configmaps", "" + i))));
      configMaps(simulation).create(configMap("map-" + i));
      simulation.advance(Duration.ofSeconds(1));
      simulation.settle(() -> true);
      assertThat(used(simulation)).contains("count/configmaps=" + i);
    }
    assertThat(used(simulation)).contains("pods=0");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void countsExistingObjects(long seed) {
    ControllerSimulation simulation = new ControllerSimulation(seed);
    configMaps(simulation).create(configMap("a"));
    configMaps(simulation).create(configMap("b"));
    // The third is the root CA ConfigMap. Objects created after the quota are charged by admission,
    // which the in-memory API server lacks.
    simulation.settle(() -> configMaps(simulation).listAll(ListOptions.ALL).items().size() == 3);
    createQuota(simulation);
    simulation.faults(true);
    simulation.run(500);
    simulation.settle(() -> used(simulation).equals("{count/configmaps=3, pods=0}"));
    configMaps(simulation).delete("a", DeleteOptions.DEFAULT);
    simulation.settle(() -> used(simulation).equals("{count/configmaps=2, pods=0}"));
    assertThat(quotas(simulation).get("q").getStatus().getHard())
        .isEqualTo(quotas(simulation).get("q").getSpec().getHard());
  }

  @Test
  void keepsChargeWhileCreationIsInFlight() {
    ControllerSimulation simulation = new ControllerSimulation(4);
    createQuota(simulation);
    simulation.settle(() -> used(simulation).equals("{count/configmaps=1, pods=0}"));
    quotas(simulation)
        .mergePatchStatus("q", Map.of("status", Map.of("used", Map.of("count/configmaps", "2"))));
    Instant charged = simulation.clock.instant();
    simulation.invariant(() ->
        used(simulation).contains("configmaps=2")
            || !simulation.clock.instant().isBefore(charged.plus(Duration.ofSeconds(2))));
    simulation.settle(() -> used(simulation).equals("{count/configmaps=1, pods=0}"));
  }

  @Test
  void releasesQuotaSoonAfterAResize() {
    ControllerSimulation simulation = new ControllerSimulation(5);
    Resource<Pod> pods = simulation.client.resource(Pod.class).inNamespace("default");
    pods.create(
        new PodBuilder()
            .withNewMetadata()
            .withName("p")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build());
    pods.mergePatch("p", Map.of("spec", Map.of("containers", requesting("3"))));
    createQuota(simulation);
    quotas(simulation).mergePatch("q", Map.of("spec", Map.of("hard", Map.of("cpu", "9"))));
    awaitUsage(simulation, "cpu=3");

    pods.mergePatch("p", Map.of("spec", Map.of("containers", requesting("2"))));
    awaitUsage(simulation, "cpu=2");

    pods.mergePatchStatus("p", Map.of("status", Map.of("containerStatuses", requesting("2"))));
    pods.mergePatch("p", Map.of("spec", Map.of("containers", requesting("1"))));
    awaitUsage(simulation, "cpu=2");
    pods.mergePatchStatus("p", Map.of("status", Map.of("containerStatuses", requesting("1"))));
    awaitUsage(simulation, "cpu=1");
  }

  private static List<Object> requesting(String cpu) {
    return List.of(Map.of("name", "c", "resources", Map.of("requests", Map.of("cpu", cpu))));
  }

  /** Waits for the recounts that follow a change, but not for the periodic one. */
  private static void awaitUsage(ControllerSimulation simulation, String usage) {
    Instant until = simulation.clock.instant().plusSeconds(20);
    simulation.settle(() -> simulation.clock.instant().isAfter(until));
    assertThat(used(simulation)).contains(usage);
  }
}
