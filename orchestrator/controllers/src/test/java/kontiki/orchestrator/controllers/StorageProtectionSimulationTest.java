package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClassBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that deleted storage objects are removed only once they are no longer in use. */
class StorageProtectionSimulationTest {
  private static Resource<PersistentVolumeClaim> claims(ControllerSimulation simulation) {
    return simulation.client.resource(PersistentVolumeClaim.class).inNamespace("default");
  }

  private static void createClaim(
      ControllerSimulation simulation, String name, String attributesClass) {
    claims(simulation)
        .create(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withVolumeAttributesClassName(attributesClass)
                .endSpec()
                .build());
  }

  private static boolean hasFinalizer(HasMetadata object, String finalizer) {
    return object.getMetadata().getFinalizers().contains("kubernetes.io/" + finalizer);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void protectsPvcUsedByPod(long seed) {
    ControllerSimulation simulation = new ControllerSimulation(seed);
    simulation.addNode("n1");
    createClaim(simulation, "data", null);
    simulation
        .pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName("user")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withNodeName("n1")
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim("data", false)
                .endVolume()
                .endSpec()
                .build());
    simulation.settle(() -> hasFinalizer(claims(simulation).get("data"), "pvc-protection"));
    claims(simulation).delete("data", DeleteOptions.DEFAULT);
    simulation.invariant(() ->
        claims(simulation).find("data").isPresent() || simulation.pods().find("user").isEmpty());
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> claims(simulation).find("data").isPresent());
    simulation.pods().delete("user", DeleteOptions.DEFAULT);
    simulation.settle(() -> claims(simulation).find("data").isEmpty());
    assertThat(simulation.pods().find("user")).isEmpty();
  }

  @Test
  void reportsWhetherABoundPvcIsUnused() {
    ControllerSimulation simulation = new ControllerSimulation(7);
    Supplier<List<String>> conditions =
        () ->
            Stream.ofNullable(claims(simulation).get("data").getStatus())
                .flatMap(status -> status.getConditions().stream())
                .map(one -> one.getType() + "=" + one.getStatus() + " " + one.getReason())
                .toList();
    simulation.create(
        PersistentVolumeClaim.class, "{'metadata':{'name':'data'},'spec':{'storageClassName':''}}");
    simulation.settle(() -> hasFinalizer(claims(simulation).get("data"), "pvc-protection"));
    assertThat(conditions.get()).isEmpty();
    simulation
        .client
        .resource(PersistentVolume.class)
        .create(
            ControllerSimulation.read(
                PersistentVolume.class, "{'metadata':{'name':'v'},'spec':{}}"));
    simulation.settle(() -> conditions.get().equals(List.of("Unused=True NoPodsUsingPVC")));
    simulation.create(
        Pod.class,
        "{'metadata':{'name':'unscheduled'},'spec':{'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'data'}}]}}");
    simulation.settle(() -> conditions.get().equals(List.of("Unused=False PodUsingPVC")));

    simulation.forbid(path -> path.endsWith("persistentvolumeclaims/data/status"));
    simulation.pods().mergePatchStatus("unscheduled", Map.of("status", Map.of("phase", "Failed")));
    simulation.settle(() -> true);
    assertThat(simulation.events).noneMatch(event -> event.startsWith("ReconcileFailed"));
    simulation.forbid(_ -> false);
    simulation.advance(Duration.ofMinutes(5));
    simulation.settle(() -> conditions.get().equals(List.of("Unused=True NoPodsUsingPVC")));
  }

  @Test
  void protectsBoundVolume() {
    ControllerSimulation simulation = new ControllerSimulation(5);
    Resource<PersistentVolume> volumes = simulation.client.resource(PersistentVolume.class);
    volumes.create(
        new PersistentVolumeBuilder()
            .withNewMetadata()
            .withName("v")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build());
    createClaim(simulation, "data", null);
    simulation.settle(() ->
        VolumeMatch.phase(volumes.get("v")).equals("Bound")
            && hasFinalizer(volumes.get("v"), "pv-protection"));
    volumes.delete("v", DeleteOptions.DEFAULT);
    simulation.settle(() -> volumes.find("v").isPresent());
    claims(simulation).delete("data", DeleteOptions.DEFAULT);
    simulation.settle(() -> volumes.find("v").isEmpty());
  }

  @Test
  void protectsAttributesClassReferencedByPvc() {
    ControllerSimulation simulation = new ControllerSimulation(6);
    Resource<VolumeAttributesClass> classes =
        simulation.client.resource(VolumeAttributesClass.class);
    classes.create(
        new VolumeAttributesClassBuilder()
            .withNewMetadata()
            .withName("fast")
            .endMetadata()
            .withDriverName("example.com")
            .build());
    createClaim(simulation, "data", "fast");
    simulation.settle(() -> hasFinalizer(classes.get("fast"), "vac-protection"));
    classes.delete("fast", DeleteOptions.DEFAULT);
    simulation.settle(() -> classes.find("fast").isPresent());
    claims(simulation).delete("data", DeleteOptions.DEFAULT);
    simulation.settle(() -> classes.find("fast").isEmpty());
  }
}
