package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Namespace;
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
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that volumes follow their pods between nodes and are never detached while in use. */
class AttachSimulationTest {
  private ControllerSimulation sim;
  private SimulatedStorage storage;
  private String namespace = "default";

  private void start(long seed) {
    sim = new ControllerSimulation(seed);
    storage = new SimulatedStorage(sim.client);
    sim.nodes.idleAction(storage::act);
    sim.addNode("n1");
    sim.addNode("n2");
  }

  private void volume(String name) {
    volume(name, name);
  }

  private void volume(String name, String handle) {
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
                .withNamespace(namespace)
                .withName(name)
                .endClaimRef()
                .withNewCsi()
                .withDriver(SimulatedStorage.DRIVER)
                .withVolumeHandle(handle)
                .endCsi()
                .endSpec()
                .build());
    sim.client
        .resource(PersistentVolumeClaim.class)
        .create(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(namespace)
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
    pod(name, claim, null);
  }

  private void pod(String name, String claim, @Nullable String node) {
    sim.client
        .resource(Pod.class)
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(namespace)
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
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

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {921, 922, 923})
  void volumesWithSameHandleAreAttachedToOneNode(long seed) {
    start(seed);
    sim.invariant(() -> attachments().size() <= 1);
    volume("a", "disk");
    volume("b", "disk");
    pod("on-n1", "a", "n1");
    pod("on-n2", "b", "n2");
    sim.faults(true);
    sim.run(500);
    sim.settle(() -> attachments().size() == 1);
    String first = "on-" + attachments().getFirst().getSpec().getNodeName();
    assertThat(sim.events).anyMatch(each -> each.endsWith("is already used by pod(s) " + first));

    sim.pods().delete(first, DeleteOptions.DEFAULT);
    sim.settle(() -> isAttachedForPod(first.equals("on-n1") ? "on-n2" : "on-n1", "disk"));
  }

  @Test
  void attachmentStaysWhileAnotherVolumeWithSameHandleNeedsIt() {
    start(924);
    volume("a", "disk");
    pod("p", "a", "n1");
    sim.settle(() -> isAttachedForPod("p", "disk"));
    String uid = attachments().getFirst().getMetadata().getUid();
    volume("b", "disk");
    pod("q", "b", "n1");
    sim.settle(() -> true);
    sim.pods().delete("p", DeleteOptions.DEFAULT);
    sim.in(PersistentVolumeClaim.class).delete("a", DeleteOptions.DEFAULT);
    var volumes = sim.client.resource(PersistentVolume.class);
    volumes.delete("a", DeleteOptions.DEFAULT);
    sim.settle(() -> volumes.find("a").isEmpty());
    assertThat(attachments()).extracting(each -> each.getMetadata().getUid()).containsExactly(uid);

    sim.pods().delete("q", DeleteOptions.DEFAULT);
    sim.settle(() -> attachments().isEmpty());
  }

  @Test
  void multiAttachErrorDoesNotNamePodsOfOtherNamespaces() {
    start(925);
    volume("a", "disk");
    pod("p", "a", "n1");
    sim.settle(() -> isAttachedForPod("p", "disk"));
    namespace = "team";
    sim.client.resource(Namespace.class).create(ControllerSimulation.namespace(namespace));
    volume("b", "disk");
    pod("q", "b", "n2");
    sim.settle(() -> true);
    assertThat(sim.events)
        .contains(
            "FailedAttachVolume: Multi-Attach error for volume \"b\" Volume is already used by 1"
                + " pod(s) in different namespaces");
  }

  @Test
  void nodeStopsListingVolumeWhoseAttachmentWasDeleted() {
    start(926);
    String node = loseNode();
    sim.client
        .resource(VolumeAttachment.class)
        .delete(attachments().getFirst().getMetadata().getName(), DeleteOptions.DEFAULT);
    sim.settle(() -> attachments().isEmpty());
    assertThat(isReportedAttached(sim.client.resource(Node.class).get(node))).isEmpty();
  }

  @Test
  void recreatesDeletedAttachmentThatPodNeeds() {
    start(927);
    volume("v");
    pod("p", "v");
    sim.settle(() -> isAttachedForPod("p", "v"));
    sim.client
        .resource(VolumeAttachment.class)
        .delete(attachments().getFirst().getMetadata().getName(), DeleteOptions.DEFAULT);
    sim.settle(() -> isAttachedForPod("p", "v") && attachments().size() == 1 && invariantHolds());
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
