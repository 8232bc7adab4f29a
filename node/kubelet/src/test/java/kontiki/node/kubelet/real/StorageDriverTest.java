package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.csi.TestDriver;
import kontiki.node.kubelet.csi.VolumeObjects;
import kontiki.node.kubelet.volume.LinuxMounts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests on a real containerd that containers can use volumes mounted by a CSI driver. */
class StorageDriverTest {
  private static final String NAME = "disks.test";

  private static NodeWithPod all;
  private static KubeletUnderTest kubelet;
  private static TestDriver driver;
  private static VolumeObjects objects;

  @BeforeAll
  static void start() throws Exception {
    all =
        NodeWithPod.start(
            "first", new PodSpecBuilder().addToContainers(shell("c", "exec sleep 1000")).build());
    kubelet = all.kubelet();
    driver =
        new TestDriver(
            NAME,
            kubelet.config().rootDir(),
            all.node().directory().resolve("volumes"),
            Type.STAGE_UNSTAGE_VOLUME);
    objects = new VolumeObjects(kubelet.client(), NAME);
    objects.describe(false);
  }

  @AfterAll
  static void stop() throws Exception {
    if (driver != null) {
      driver.close();
    }
    if (all != null) {
      all.close();
    }
  }

  private static String log(String pod) throws IOException, InterruptedException {
    return kubelet.text("/containerLogs/default/" + pod + "/c");
  }

  @Test
  void aPodWritesToAVolumeOfItsGroup() throws Exception {
    objects.bound("written", "Filesystem");
    var container =
        new ContainerBuilder(
                shell("c", "echo mine > /data/file && stat -c %g /data && echo deep > /part/file"))
            .addNewVolumeMount()
            .withName("data")
            .withMountPath("/part")
            .withSubPath("a/b")
            .endVolumeMount()
            .build();
    kubelet.create(
        "writer",
        new PodSpecBuilder(VolumeObjects.pod(container, VolumeObjects.volume("written")))
            .withRestartPolicy("Never")
            .withNewSecurityContext()
            .withRunAsUser(1000L)
            .withFsGroup(2000L)
            .endSecurityContext()
            .build());
    kubelet.await("writer", "over", pod -> "Succeeded".equals(pod.getStatus().getPhase()));
    assertThat(log("writer")).isEqualTo("2000\n");
    Path files = driver.files("written");
    assertThat(files.resolve("file")).hasContent("mine");
    assertThat(files.resolve("a/b/file")).hasContent("deep");
    KubeletUnderTest.await(
        () -> "a pod that is over keeps its volume: " + driver.calls("written"),
        () -> driver.calls("written").contains("unstage"));
    kubelet.delete("writer");
    kubelet.awaitGone("writer");
    assertThat(driver.calls("written")).containsExactly("stage", "publish", "unpublish", "unstage");
    assertThat(files.resolve("file")).hasContent("mine");
  }

  /** Mounts as CSI driver pods do, whose manifests use the default kubelet directory. */
  @Test
  void whatAContainerMountsForOthersIsOnTheNode() throws Exception {
    String line =
        "cd /var/lib/kubelet/plugins && mkdir here && mount -t tmpfs none here && sleep 1000";
    var container =
        new ContainerBuilder(shell("c", line))
            .withNewSecurityContext()
            .withPrivileged(true)
            .endSecurityContext()
            .addNewVolumeMount()
            .withName("home")
            .withMountPath("/var/lib/kubelet")
            .withMountPropagation("Bidirectional")
            .endVolumeMount()
            .build();
    kubelet.create(
        "mounter",
        new PodSpecBuilder()
            .addToContainers(container)
            // PID 1 receives SIGTERM only if it has installed a handler.
            .withTerminationGracePeriodSeconds(1L)
            .addNewVolume()
            .withName("home")
            .withNewHostPath("/var/lib/kubelet", "Directory")
            .endVolume()
            .build());
    LinuxMounts mounts = new LinuxMounts();
    Path place = kubelet.config().rootDir().resolve("plugins/here");
    KubeletUnderTest.await(() -> "only the container has it", () -> mounts.isMounted(place));
    kubelet.delete("mounter");
    kubelet.awaitGone("mounter");
    mounts.unmountBelow(place);
  }

  @Test
  void aContainerGetsADevice() throws Exception {
    objects.bound("raw", "Block");
    var container =
        new ContainerBuilder(shell("c", "test -c /dev/raw && head -c 3 /dev/raw | wc -c"))
            .addNewVolumeDevice("/dev/raw", "data")
            .build();
    kubelet.create(
        "reader",
        new PodSpecBuilder()
            .withRestartPolicy("Never")
            .addToContainers(container)
            .addToVolumes(VolumeObjects.volume("raw"))
            .build());
    kubelet.await("reader", "over", pod -> !"Pending".equals(pod.getStatus().getPhase()));
    KubeletUnderTest.await(() -> "not read", () -> log("reader").equals("3\n"));
    kubelet.delete("reader");
    kubelet.awaitGone("reader");
    Path left = kubelet.config().rootDir().resolve("plugins/kubernetes.io/csi/volumeDevices");
    assertThat(Files.exists(left.resolve("publish/raw"))).isFalse();
    assertThat(Files.exists(left.resolve("raw"))).isFalse();
  }
}
