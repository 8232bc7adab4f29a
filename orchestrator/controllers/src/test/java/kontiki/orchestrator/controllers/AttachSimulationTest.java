package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.volume.VolumeAttachments;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that volumes follow their pods between nodes and are never detached while in use. */
class AttachSimulationTest {
  private ControllerSimulation sim;
  private SimulatedStorage storage;

  private void start(long seed) {
    sim = new ControllerSimulation(seed);
    storage = new SimulatedStorage(sim.client);
    sim.nodes.idleAction(storage::act);
    sim.addNode("n1");
    sim.addNode("n2");
  }

  private void volume(String name) {
    sim.client
        .resource(PersistentVolume.class)
        .create(
            new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withCapacity(Map.of("storage", new Quantity("1Gi")))
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName("")
                .withPersistentVolumeReclaimPolicy("Retain")
                .withNewClaimRef()
                .withNamespace("default")
                .withName(name)
                .endClaimRef()
                .withNewCsi()
                .withDriver(SimulatedStorage.DRIVER)
                .withVolumeHandle(name)
                .endCsi()
                .endSpec()
                .build());
    sim.client
        .resource(PersistentVolumeClaim.class)
        .create(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName("")
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build());
  }

  private void pod(String name, String claim) {
    sim.pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .endContainer()
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build());
  }

  private List<VolumeAttachment> attachments() {
    return sim.client.resource(VolumeAttachment.class).listAll(ListOptions.ALL).items();
  }

  private static String volumeOf(VolumeAttachment attachment) {
    return attachment.getSpec().getSource().getPersistentVolumeName();
  }

  /**
   * A volume is attached to one node at most, and stays attached while it is reported attached or
   * in use.
   */
  private boolean invariantHolds() {
    List<VolumeAttachment> all = attachments();
    boolean alone =
        all.stream().map(AttachSimulationTest::volumeOf).distinct().count() == all.size();
    return alone
        && sim.client.resource(Node.class).listAll(ListOptions.ALL).items().stream()
            .allMatch(node ->
                isReportedAttached(node).stream()
                    .filter(SimulatedStorage.inUse(node)::contains)
                    .allMatch(volume -> has(all, node.getMetadata().getName(), volume)));
  }

  private static boolean has(List<VolumeAttachment> all, String node, String volume) {
    return all.stream()
        .anyMatch(each ->
            each.getSpec().getNodeName().equals(node)
                && VolumeAttachments.uniqueVolumeName(SimulatedStorage.DRIVER, volumeOf(each))
                    .equals(volume)
                && each.getMetadata().getDeletionTimestamp() == null);
  }

  private static List<String> isReportedAttached(Node node) {
    return Objects.requireNonNullElse(
            node.getStatus().getVolumesAttached(), List.<AttachedVolume>of())
        .stream()
        .map(AttachedVolume::getName)
        .toList();
  }

  /** Returns whether the pod's volume is attached to its node and reported in the node's status. */
  private boolean isAttachedForPod(String pod, String volume) {
    Pod found = sim.pods().get(pod);
    return !Pods.nodeName(found).isEmpty()
        && isReportedAttached(sim.client.resource(Node.class).get(Pods.nodeName(found)))
            .contains(VolumeAttachments.uniqueVolumeName(SimulatedStorage.DRIVER, volume));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {901, 902, 903, 904})
  void volumesFollowPodsUnderFaults(long seed) {
    start(seed);
    sim.invariant(this::invariantHolds);
    for (String name : List.of("a", "b")) {
      volume(name);
      pod(name + 0, name);
    }
    sim.faults(true);
    for (int i = 0; i < 4; i++) {
      sim.run(250);
      sim.faults(false);
      for (String name : List.of("a", "b")) {
        sim.pods().deleteIfPresent(name + i, DeleteOptions.DEFAULT);
        pod(name + (i + 1), name);
      }
      sim.faults(true);
    }
    sim.settle(() ->
        isAttachedForPod("a4", "a") && isAttachedForPod("b4", "b") && attachments().size() == 2);
    sim.pods().delete("a4", DeleteOptions.DEFAULT);
    sim.settle(() -> attachments().size() == 1);
  }

  /** Makes a pod's node unreachable and force-deletes the pod. */
  private String loseNode() {
    volume("v");
    pod("p", "v");
    sim.settle(() -> isAttachedForPod("p", "v"));
    Pod pod = sim.pods().get("p");
    String node = Pods.nodeName(pod);
    storage.makeUnreachable(node);
    sim.client
        .resource(Node.class)
        .mergePatchStatus(
            node,
            Map.of(
                "status",
                Map.of("conditions", List.of(Map.of("type", "Ready", "status", "False")))));
    sim.pods().delete("p", DeleteOptions.force(pod.getMetadata().getUid()));
    sim.settle(() -> sim.pods().find("p").isEmpty());
    assertThat(attachments()).as("the pod may still be writing").hasSize(1);
    return node;
  }

  @Test
  void forceDetachesFromUnreachableNodeAfterSixMinutes() {
    start(911);
    loseNode();
    sim.advance(Duration.ofMinutes(5));
    sim.settle(() -> true);
    assertThat(attachments()).hasSize(1);
    sim.advance(Duration.ofMinutes(1));
    sim.settle(() -> attachments().isEmpty());
  }

  @Test
  void detachesImmediatelyFromOutOfServiceNode() {
    start(912);
    String node = loseNode();
    sim.client
        .resource(Node.class)
        .mergePatch(
            node,
            Map.of(
                "spec",
                Map.of(
                    "taints",
                    List.of(
                        Map.of(
                            "key", "node.kubernetes.io/out-of-service", "effect", "NoExecute")))));
    sim.settle(() -> attachments().isEmpty());
  }

  @Test
  void detachesDeletedVolumeAfterUnmount() {
    start(914);
    volume("v");
    pod("p", "v");
    sim.settle(() -> isAttachedForPod("p", "v"));
    String node = Pods.nodeName(sim.pods().get("p"));
    storage.makeUnreachable(node);
    sim.pods().delete("p", DeleteOptions.DEFAULT);
    var volumes = sim.client.resource(PersistentVolume.class);
    sim.client
        .resource(PersistentVolumeClaim.class)
        .inNamespace("default")
        .delete("v", DeleteOptions.DEFAULT);
    volumes.delete("v", DeleteOptions.DEFAULT);
    sim.settle(() -> volumes.find("v").isEmpty());
    assertThat(attachments()).as("the node still uses the volume").hasSize(1);
    storage.makeUnreachable("");
    sim.settle(() -> attachments().isEmpty());
    assertThat(isReportedAttached(sim.client.resource(Node.class).get(node))).isEmpty();
  }

  @Test
  void skipsDriverThatDoesNotRequireAttach() {
    start(913);
    sim.client
        .resource(CSIDriver.class)
        .create(
            new CSIDriverBuilder()
                .withNewMetadata()
                .withName(SimulatedStorage.DRIVER)
                .endMetadata()
                .withNewSpec()
                .withAttachRequired(false)
                .endSpec()
                .build());
    sim.settle(() -> true);
    volume("v");
    pod("p", "v");
    sim.settle(() -> Pods.isReady(sim.pods().get("p")));
    assertThat(attachments()).isEmpty();
  }
}
