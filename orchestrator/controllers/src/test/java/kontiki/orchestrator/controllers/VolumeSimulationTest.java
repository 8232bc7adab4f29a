package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that PVCs bind to matching PVs, and that no PV is ever bound to two PVCs. */
class VolumeSimulationTest {
  private ControllerSimulation sim = new ControllerSimulation(600);

  private void start(long seed) {
    sim = new ControllerSimulation(seed);
  }

  private Resource<PersistentVolumeClaim> claims() {
    return sim.client.resource(PersistentVolumeClaim.class).inNamespace("default");
  }

  private Resource<PersistentVolume> volumes() {
    return sim.client.resource(PersistentVolume.class);
  }

  private static PersistentVolume volume(String name, String size, String storageClass) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .withCapacity(Map.of("storage", new Quantity(size)))
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storageClass)
        .withPersistentVolumeReclaimPolicy("Retain")
        .withNewHostPath("/data/" + name, "")
        .endSpec()
        .build();
  }

  private static PersistentVolumeClaim claim(String name, String size, String storageClass) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storageClass)
        .withNewResources()
        .addToRequests("storage", new Quantity(size))
        .endResources()
        .endSpec()
        .build();
  }

  private void storageClass(String name, String provisioner, String mode, boolean isDefault) {
    sim.client
        .resource(StorageClass.class)
        .create(
            new StorageClassBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations(
                    "storageclass.kubernetes.io/is-default-class", String.valueOf(isDefault))
                .endMetadata()
                .withProvisioner(provisioner)
                .withVolumeBindingMode(mode)
                .build());
  }

  private String phase(String claim) {
    return phase(claims().get(claim));
  }

  private static String phase(PersistentVolumeClaim claim) {
    return claim.getStatus() == null ? "" : String.valueOf(claim.getStatus().getPhase());
  }

  private String volumePhase(String volume) {
    return VolumeMatch.phase(volumes().get(volume));
  }

  /** Every bound PVC has its own PV, whose claimRef points back to it. */
  private boolean invariantHolds() {
    Set<String> taken = new HashSet<>();
    for (PersistentVolumeClaim claim : claims().listAll(ListOptions.ALL).items()) {
      String name = claim.getSpec().getVolumeName();
      if (name != null
          && (!taken.add(name)
              || !claim
                  .getMetadata()
                  .getUid()
                  .equals(volumes().get(name).getSpec().getClaimRef().getUid()))) {
        return false;
      }
    }
    return true;
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {601, 602, 603, 604, 605, 606})
  void bindsEachClaimToOneVolumeUnderFaults(long seed) {
    start(seed);
    sim.invariant(this::invariantHolds);
    for (int i = 0; i < 5; i++) {
      volumes().create(volume("v" + i, (i + 1) + "Gi", ""));
      claims().create(claim("c" + i, (i + 1) + "Gi", ""));
    }
    sim.faults(true);
    sim.run(600);
    sim.startStandby();
    sim.run(100);
    sim.takeOver();
    sim.run(400);
    sim.settle(() -> noPendingClaimHasMatch() && boundVolumes() == boundClaims());
    assertThat(boundClaims()).isGreaterThanOrEqualTo(3);
  }

  private long boundClaims() {
    return claims().listAll(ListOptions.ALL).items().stream()
        .filter(claim -> phase(claim).equals("Bound"))
        .count();
  }

  private long boundVolumes() {
    return volumes().listAll(ListOptions.ALL).items().stream()
        .filter(volume -> VolumeMatch.phase(volume).equals("Bound"))
        .count();
  }

  /** No pending PVC has an available PV that is large enough. */
  private boolean noPendingClaimHasMatch() {
    List<Long> free =
        volumes().listAll(ListOptions.ALL).items().stream()
            .filter(volume -> !VolumeMatch.phase(volume).equals("Bound"))
            .map(volume -> bytes(volume.getSpec().getCapacity()))
            .toList();
    return claims().listAll(ListOptions.ALL).items().stream()
        .filter(claim -> !phase(claim).equals("Bound"))
        .map(claim -> bytes(claim.getSpec().getResources().getRequests()))
        .noneMatch(wanted -> free.stream().anyMatch(size -> size >= wanted));
  }

  private static long bytes(Map<String, Quantity> amounts) {
    return Quantity.getAmountInBytes(amounts.get("storage")).longValue();
  }

  @Test
  void bindsAndReleasesSmallestMatchingVolume() {
    volumes().create(volume("large", "10Gi", "fast"));
    volumes().create(volume("small", "1Gi", "fast"));
    volumes().create(volume("right", "5Gi", "fast"));
    volumes().create(volume("other", "5Gi", "slow"));
    sim.settle(() ->
        volumes().listAll(ListOptions.ALL).items().stream()
            .allMatch(volume -> VolumeMatch.phase(volume).equals("Available")));
    claims().create(claim("data", "2Gi", "fast"));
    sim.settle(() -> phase("data").equals("Bound"));
    PersistentVolumeClaim claim = claims().get("data");
    assertThat(claim.getSpec().getVolumeName()).isEqualTo("right");
    assertThat(claim.getStatus().getCapacity()).containsEntry("storage", new Quantity("5Gi"));
    assertThat(volumePhase("right")).isEqualTo("Bound");
    assertThat(volumePhase("small")).isEqualTo("Available");
    claims().delete("data", DeleteOptions.DEFAULT);
    sim.settle(() -> volumePhase("right").equals("Released"));
    claims().create(claim("data", "2Gi", "fast"));
    sim.settle(() -> phase("data").equals("Bound"));
    assertThat(claims().get("data").getSpec().getVolumeName())
        .as("the old PVC's data is retained")
        .isEqualTo("large");
  }

  @Test
  void reservedVolumeWaitsForItsClaim() {
    PersistentVolume reserved =
        new PersistentVolumeBuilder(volume("v", "1Gi", ""))
            .editSpec()
            .withNewClaimRef()
            .withNamespace("default")
            .withName("mine")
            .endClaimRef()
            .endSpec()
            .build();
    volumes().create(reserved);
    claims().create(claim("other", "1Gi", ""));
    sim.settle(() -> phase("other").equals("Pending") && volumePhase("v").equals("Available"));
    assertThat(sim.events)
        .contains(
            "FailedBinding: no persistent volumes available for this claim and no storage class is"
                + " set");
    claims().create(claim("mine", "1Gi", ""));
    sim.settle(() -> phase("mine").equals("Bound"));
    assertThat(phase("other")).isEqualTo("Pending");
  }

  @Test
  void claimWaitsForFirstConsumer() {
    storageClass("local", "kubernetes.io/no-provisioner", "WaitForFirstConsumer", false);
    volumes().create(volume("v", "1Gi", "local"));
    claims().create(claim("data", "1Gi", "local"));
    sim.settle(() -> phase("data").equals("Pending") && volumePhase("v").equals("Available"));
    assertThat(sim.events)
        .contains("WaitForFirstConsumer: waiting for first consumer to be created before binding");
    // Select a node as the scheduler does.
    volumes()
        .update(
            new PersistentVolumeBuilder(volumes().get("v"))
                .editSpec()
                .withNewClaimRef()
                .withNamespace("default")
                .withName("data")
                .withUid(claims().get("data").getMetadata().getUid())
                .endClaimRef()
                .endSpec()
                .build());
    sim.settle(() -> phase("data").equals("Bound"));
  }

  private String annotation(String claim, String name) {
    Map<String, String> annotations = claims().get(claim).getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(name, "");
  }

  @Test
  void annotatesClaimForExternalProvisioner() {
    claims().create(claim("data", "1Gi", "fast"));
    sim.settle(() -> phase("data").equals("Pending"));
    assertThat(sim.events)
        .contains("ProvisioningFailed: storageclass.storage.k8s.io \"fast\" not found");
    storageClass("fast", "example.com/disks", "Immediate", false);
    sim.settle(() ->
        annotation("data", "volume.kubernetes.io/storage-provisioner").equals("example.com/disks"));
  }

  /**
   * Provisions a node-local PV for a PVC under faults. The test stands in for the scheduler.
   *
   * @return the PV's name
   */
  private String provisionOnNodeDisk(long seed) {
    start(seed);
    sim.addNode("n1");
    claims().create(claim("data", "1Gi", null));
    sim.settle(() -> "standard".equals(claims().get("data").getSpec().getStorageClassName()));
    String selected = "volume.kubernetes.io/selected-node";
    claims().mergePatch("data", Map.of("metadata", Map.of("annotations", Map.of(selected, "n1"))));
    sim.faults(true);
    sim.run(500);
    sim.settle(() -> phase("data").equals("Bound"));
    return claims().get("data").getSpec().getVolumeName();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {611, 612, 613})
  void provisionsAndCleansUpNodeDirectory(long seed) {
    String volume = provisionOnNodeDisk(seed);
    assertThat(volumes().get(volume).getSpec().getCsi().getVolumeHandle()).isEqualTo(volume);
    assertThat(sim.api.proxied()).as("nothing is deleted while a PVC exists").isEmpty();
    claims().mergePatch("data", Map.of("spec", claim("data", "3Gi", "standard").getSpec()));
    sim.settle(() -> bytes(claims().get("data").getStatus().getCapacity()) == 3L << 30);
    assertThat(bytes(volumes().get(volume).getSpec().getCapacity())).isEqualTo(3L << 30);
    claims().delete("data", DeleteOptions.DEFAULT);
    sim.settle(() -> volumes().find(volume).isEmpty());
    assertThat(sim.api.proxied())
        .isNotEmpty()
        .allMatch(("DELETE /api/v1/nodes/n1/proxy/disks/" + volume)::equals);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {621, 622, 623})
  void manuallyDeletedVolumeRemovesDirectoryAfterClaimIsGone(long seed) {
    String volume = provisionOnNodeDisk(seed);
    // Simulate a PV without the finalizer.
    volumes().mergePatch(volume, Map.of("metadata", Map.of("finalizers", List.of())));
    sim.settle(() -> volumes().get(volume).getMetadata().getFinalizers().size() == 2);
    volumes().delete(volume, DeleteOptions.DEFAULT);
    sim.run(200);
    assertThat(sim.api.proxied()).as("the PVC still has its data").isEmpty();
    assertThat(phase("data")).isEqualTo("Bound");
    claims().delete("data", DeleteOptions.DEFAULT);
    sim.settle(() -> volumes().find(volume).isEmpty());
    assertThat(sim.api.proxied()).contains("DELETE /api/v1/nodes/n1/proxy/disks/" + volume);
  }

  @Test
  void retainedVolumeKeepsDirectory() {
    String volume = provisionOnNodeDisk(631);
    volumes().mergePatch(volume, Map.of("spec", Map.of("persistentVolumeReclaimPolicy", "Retain")));
    claims().delete("data", DeleteOptions.DEFAULT);
    sim.settle(() -> volumePhase(volume).equals("Released"));
    volumes().delete(volume, DeleteOptions.DEFAULT);
    sim.settle(() -> volumes().find(volume).isEmpty());
    assertThat(sim.api.proxied()).isEmpty();
  }

  @Test
  void claimBecomesLostWithoutItsVolume() {
    volumes().create(volume("v", "1Gi", ""));
    claims().create(claim("data", "1Gi", ""));
    sim.settle(() -> phase("data").equals("Bound"));
    sim.settle(() -> !volumes().get("v").getMetadata().getFinalizers().isEmpty());
    volumes().delete("v", DeleteOptions.DEFAULT);
    sim.settle(() -> phase("data").equals("Bound"));
    volumes().mergePatch("v", Map.of("metadata", Map.of("finalizers", List.of())));
    sim.settle(() -> phase("data").equals("Lost"));
    assertThat(sim.events)
        .contains(
            "ClaimLost: Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  }

  @Test
  void createsPodOwnedClaimForEphemeralVolume() {
    sim.pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName("job")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addNewVolume()
                .withName("scratch")
                .withNewEphemeral()
                .withNewVolumeClaimTemplate()
                .withSpec(claim("", "1Gi", "").getSpec())
                .endVolumeClaimTemplate()
                .endEphemeral()
                .endVolume()
                .endSpec()
                .build());
    sim.settle(() -> claims().find("job-scratch").isPresent());
    sim.pods().delete("job", DeleteOptions.force(null));
    sim.settle(() -> claims().find("job-scratch").isEmpty());
  }
}
