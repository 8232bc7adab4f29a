package kontiki.node.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a kubelet with an in-memory container runtime and CSI drivers that perform mounts. */
class CsiManagerTest {
  private static final String NAME = "disks.test";
  private static final String ATTACHED = "attached.test";
  private static final String LOCKED = "locked.test";

  @TempDir private static Path directory;
  private static FakeNode node;
  private static KubeletUnderTest kubelet;
  private static ApiClient client;
  private static FakeCsiDriver driver;
  private static StorageObjectFactory objects;
  private static VolumePodRunner pods;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    node = FakeNode.start(directory);
    kubelet = node.kubelet();
    client = kubelet.client();
    pods = new VolumePodRunner(kubelet);
    driver =
        new FakeCsiDriver(
            NAME,
            kubelet.config().rootDir(),
            directory.resolve("volumes"),
            Type.STAGE_UNSTAGE_VOLUME,
            Type.EXPAND_VOLUME,
            Type.GET_VOLUME_STATS);
    objects = new StorageObjectFactory(client, NAME);
    objects.createCsiDriver(false);
  }

  @AfterAll
  static void stop() throws Exception {
    if (node != null) {
      node.close();
      driver.close();
    }
  }

  @Test
  void publishesRegisteredDriverToCluster() {
    KubeletUnderTest.await(() -> "not registered", () -> driver.calls(NAME).contains("registered"));
    var entry =
        client.resource(CSINode.class).get(KubeletUnderTest.NODE).getSpec().getDrivers().stream()
            .filter(each -> each.getName().equals(NAME))
            .findFirst()
            .orElseThrow();
    assertThat(entry.getNodeID()).isEqualTo("node-7");
    assertThat(entry.getAllocatable().getCount()).isEqualTo(9);
    assertThat(entry.getTopologyKeys()).containsExactly("topology.test/rack");
    Node self = client.resource(Node.class).get(KubeletUnderTest.NODE);
    assertThat(self.getMetadata().getLabels()).containsEntry("topology.test/rack", "r1");
    assertThat(self.getMetadata().getAnnotations().get("csi.volume.kubernetes.io/nodeid"))
        .contains("\"" + NAME + "\":\"node-7\"");
  }

  @Test
  void stagesSharedVolumeOnce() throws Exception {
    objects.createBoundClaim("both", "Filesystem");
    Files.writeString(driver.files("both").resolve("file"), "kept");
    Pod one = pods.run("one", "both");
    Pod two = pods.run("two", "both");
    assertThat(pods.mountPath(one, "both").resolve("file")).hasContent("kept");
    assertThat(pods.mountPath(two, "both").resolve("file")).hasContent("kept");
    assertThat(driver.published("both").getVolumeContextMap())
        .containsEntry("csi.storage.k8s.io/pod.name", "two")
        .containsEntry("kind", "directory");
    pods.delete("one");
    pods.delete("two");
    assertThat(driver.calls("both"))
        .containsExactly(
            "stage", "publish", "expand", "publish", "unpublish", "unpublish", "unstage");
    assertThat(driver.files("both").resolve("file")).hasContent("kept");
    assertThat(kubelet.config().rootDir().resolve("plugins/kubernetes.io/csi").resolve(NAME))
        .isEmptyDirectory();
  }

  /** Runs a pod that is slow to terminate. */
  private static Pod runSlowly(String name, String claim) {
    kubelet.create(
        name,
        StorageObjectFactory.pod(
            FakeNode.container()
                .withNewLifecycle()
                .withNewPreStop()
                .withNewSleep(2L)
                .endPreStop()
                .endLifecycle()
                .build(),
            StorageObjectFactory.volume(claim)));
    return kubelet.await(name, "ready", KubeletUnderTest::ready);
  }

  @Test
  void deniesSinglePodVolumeToSecondPod() {
    objects.createBoundClaim("alone", "Filesystem");
    client
        .resource(PersistentVolume.class)
        .mergePatch("alone", Map.of("spec", Map.of("accessModes", List.of("ReadWriteOncePod"))));
    runSlowly("first", "alone");
    kubelet.create(
        "second",
        StorageObjectFactory.pod(
            FakeNode.container().build(), StorageObjectFactory.volume("alone")));
    pods.delete("first");
    kubelet.await("second", "ready", KubeletUnderTest::ready);
    assertThat(driver.calls("alone"))
        .containsExactly("stage", "publish", "expand", "unpublish", "unstage", "stage", "publish");
    pods.delete("second");
  }

  @Test
  void podWaitsForForceDeletedPodToStop() {
    objects.createBoundClaim("inherited", "Filesystem");
    Pod slow = runSlowly("slow", "inherited");
    kubelet.pods().delete("slow", DeleteOptions.force(slow.getMetadata().getUid()));
    pods.run("heir", "inherited");
    assertThat(driver.calls("inherited"))
        .containsExactly("stage", "publish", "expand", "unpublish", "unstage", "stage", "publish");
    pods.delete("heir");
  }

  @Test
  void expandsFileSystemWithVolume() {
    objects.createBoundClaim("grown", "Filesystem");
    pods.run("growing", "grown");
    var status =
        client
            .resource(PersistentVolumeClaim.class)
            .inNamespace("default")
            .get("grown")
            .getStatus();
    assertThat(status.getCapacity().get("storage")).hasToString("2Gi");
    assertThat(status.getConditions()).isEmpty();
    pods.delete("growing");
  }

  @Test
  void retriesFailedOperations() {
    objects.createBoundClaim("shaky", "Filesystem");
    driver.fail("stage");
    driver.fail("unstage");
    pods.run("patient", "shaky");
    pods.delete("patient");
    assertThat(driver.calls("shaky"))
        .containsExactly(
            "stage", "stage", "publish", "expand", "unpublish", "unstage", "unpublish", "unstage");
  }

  @Test
  void recoversMountsAfterKubeletRestart() throws Exception {
    objects.createBoundClaim("lasting", "Filesystem");
    Pod stays = pods.run("stays", "lasting");
    objects.createBoundClaim("left", "Filesystem");
    Pod goes = pods.run("goes", "left");
    kubelet.stop();
    kubelet.pods().delete("goes", DeleteOptions.force(goes.getMetadata().getUid()));
    kubelet.startAgain();
    KubeletUnderTest.await(
        () -> "still mounted: " + driver.calls("left"),
        // Does not wait for the driver call, which is recorded before it is executed.
        () -> Files.notExists(pods.mountPath(goes, "left").getParent()));
    assertThat(driver.calls("left")).endsWith("unpublish", "unstage");
    assertThat(new LinuxMounter().isMounted(pods.mountPath(goes, "left"))).isFalse();
    assertThat(new LinuxMounter().isMounted(pods.mountPath(stays, "lasting"))).isTrue();
    pods.delete("stays");
    assertThat(driver.calls("lasting"))
        .containsExactly("stage", "publish", "expand", "unpublish", "unstage");
  }

  @Test
  void inlineVolumeSharesPodLifetime() {
    kubelet.create(
        "inline",
        StorageObjectFactory.pod(
            FakeNode.container().build(),
            new VolumeBuilder().withName("data").withNewCsi().withDriver(NAME).endCsi().build()));
    Pod pod = kubelet.await("inline", "ready", KubeletUnderTest::ready);
    String handle = "csi-" + Sha256.hex(pod.getMetadata().getUid() + "data");
    assertThat(driver.published(handle).getVolumeContextMap())
        .containsEntry("csi.storage.k8s.io/ephemeral", "true");
    pods.delete("inline");
    // Drivers create an inline volume when it is published, with no earlier calls.
    assertThat(driver.calls(handle)).containsExactly("publish", "unpublish");
  }

  @Test
  @Tag("long")
  void reportsMissingDriver() {
    StorageObjectFactory others = new StorageObjectFactory(client, "nobody.test");
    others.createBoundClaim("lonely", "Filesystem");
    kubelet.create(
        "lonely",
        StorageObjectFactory.pod(
            FakeNode.container().build(), StorageObjectFactory.volume("lonely")));
    KubeletUnderTest.await(
        () -> "no matching event: " + messages("lonely"),
        () ->
            messages("lonely").stream()
                .anyMatch(message -> message.contains("driver name nobody.test not found")));
    pods.delete("lonely");
  }

  @Test
  void reportsUnsupportedVolumeType() {
    kubelet.create(
        "network",
        StorageObjectFactory.pod(
            FakeNode.container().build(),
            new VolumeBuilder().withName("data").withNewGlusterfs("files", "/srv", false).build()));
    KubeletUnderTest.await(
        () -> "no matching event: " + messages("network"),
        () -> messages("network").stream().anyMatch(message -> message.contains("\"glusterfs\"")));
    pods.delete("network");
  }

  private static List<String> messages(String pod) {
    return client
        .resource(Event.class)
        .inNamespace("default")
        .list(ListOptions.ALL)
        .items()
        .stream()
        .filter(event -> event.getInvolvedObject().getName().equals(pod))
        .map(Event::getMessage)
        .toList();
  }

  @Test
  void waitsForAttachAndReportsVolumeInUse() throws Exception {
    try (FakeCsiDriver remote =
        new FakeCsiDriver(ATTACHED, kubelet.config().rootDir(), directory.resolve("remote"))) {
      StorageObjectFactory theirs = new StorageObjectFactory(client, ATTACHED);
      theirs.createCsiDriver(true);
      theirs.createBoundClaim("far", "Filesystem");
      kubelet.create(
          "remote",
          StorageObjectFactory.pod(
              FakeNode.container().build(), StorageObjectFactory.volume("far")));
      String volume = "kubernetes.io/csi/" + ATTACHED + "^far";
      KubeletUnderTest.await(
          () -> "the volume is not reported as in use", () -> inUse().contains(volume));
      assertThat(remote.calls("far")).isEmpty();
      attach("far", volume);
      kubelet.await("remote", "ready", KubeletUnderTest::ready);
      assertThat(remote.published("far").getPublishContextMap()).containsEntry("lun", "3");
      pods.delete("remote");
      KubeletUnderTest.await(() -> "still in use", () -> inUse().isEmpty());
      assertThat(remote.calls("far")).containsExactly("publish", "unpublish");
    }
  }

  private static List<String> inUse() {
    List<String> volumes =
        client.resource(Node.class).get(KubeletUnderTest.NODE).getStatus().getVolumesInUse();
    return volumes == null ? List.of() : volumes;
  }

  /** Simulates the attach/detach controller and the driver's external attacher. */
  private static void attach(String handle, String volume) {
    String name = VolumeAttachments.name(ATTACHED, handle, KubeletUnderTest.NODE);
    client
        .resource(VolumeAttachment.class)
        .create(
            new VolumeAttachmentBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .withAttached(true)
                .addToAttachmentMetadata("lun", "3")
                .endStatus()
                .build());
    client
        .resource(Node.class)
        .mergePatchStatus(
            KubeletUnderTest.NODE,
            Map.of(
                "status",
                Map.of("volumesAttached", List.of(Map.of("name", volume, "devicePath", "")))));
  }

  @Test
  void passesSecretsToDriverAndRepublishesOnChange() throws Exception {
    try (FakeCsiDriver locked =
        new FakeCsiDriver(
            LOCKED,
            kubelet.config().rootDir(),
            directory.resolve("locked"),
            Type.STAGE_UNSTAGE_VOLUME,
            Type.EXPAND_VOLUME)) {
      StorageObjectFactory theirs = new StorageObjectFactory(client, LOCKED);
      theirs.createCsiDriver(false);
      theirs.requireRepublish();
      theirs.createBoundClaim("safe", "Filesystem");
      theirs.secret("safe", "nodeStage", "one");
      theirs.secret("safe", "nodePublish", "two");
      theirs.secret("safe", "nodeExpand", "three");
      pods.run("guard", "safe");
      assertThat(locked.secrets("stage", "safe")).isEqualTo(Map.of("key", "one"));
      assertThat(locked.secrets("publish", "safe")).isEqualTo(Map.of("key", "two"));
      assertThat(locked.secrets("expand", "safe")).isEqualTo(Map.of("key", "three"));
      theirs.secret("safe", "nodePublish", "four");
      // The restarted kubelet syncs every pod immediately.
      kubelet.restart();
      KubeletUnderTest.await(
          () -> "the call was not retried: " + locked.calls("safe"),
          () -> locked.secrets("publish", "safe").equals(Map.of("key", "four")));
      pods.delete("guard");
      assertThat(locked.calls("safe"))
          .startsWith("stage", "publish")
          .endsWith("publish", "unpublish", "unstage")
          .containsOnlyOnce("stage");
    }
  }

  @Test
  void omitsVolumeStatsAfterDriverFailure() throws Exception {
    objects.createBoundClaim("mute", "Filesystem");
    pods.run("muted", "mute");
    driver.fail("stats");
    assertThat(kubelet.text("/metrics")).doesNotContain("\"mute\"");
    assertThat(kubelet.text("/metrics")).doesNotContain("\"mute\"");
    pods.delete("muted");
  }

  @Test
  void reportsVolumeStats() throws Exception {
    objects.createBoundClaim("measured", "Filesystem");
    pods.run("measuring", "measured");
    assertThat(kubelet.text("/stats/summary"))
        .contains("\"usedBytes\":300")
        .contains("\"pvcRef\":{")
        .contains("\"name\":\"measured\"");
    String labels = "{namespace=\"default\",persistentvolumeclaim=\"measured\"} ";
    assertThat(kubelet.text("/metrics"))
        .contains("\nkubelet_volume_stats_capacity_bytes" + labels + "1000\n")
        .contains("\nkubelet_volume_stats_available_bytes" + labels + "700\n")
        .contains("\nkubelet_volume_stats_used_bytes" + labels + "300\n");
    pods.delete("measuring");
  }
}
