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
import kontiki.node.kubelet.csi.FakeCsiDriver;
import kontiki.node.kubelet.csi.StorageObjectFactory;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests on a real containerd that containers can use volumes mounted by a CSI driver. */
class CsiOnContainerdTest {
  private static final String NAME = "disks.test";

  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;
  private static FakeCsiDriver driver;
  private static StorageObjectFactory objects;

  @BeforeAll
  static void start() throws Exception {
    fixture =
        SinglePodNodeFixture.start(
            "first", new PodSpecBuilder().addToContainers(shell("c", "exec sleep 1000")).build());
    kubelet = fixture.kubelet();
    driver =
        new FakeCsiDriver(
            NAME,
            kubelet.config().rootDir(),
            fixture.node().directory().resolve("volumes"),
            Type.STAGE_UNSTAGE_VOLUME);
    objects = new StorageObjectFactory(kubelet.client(), NAME);
    objects.createCsiDriver(false);
  }

  @AfterAll
  static void stop() throws Exception {
    if (driver != null) {
      driver.close();
    }
    if (fixture != null) {
      fixture.close();
    }
  }

  private static String log(String pod) throws IOException, InterruptedException {
    return kubelet.text("/containerLogs/default/" + pod + "/c");
  }

  @Test
  void podWritesToVolumeOwnedByFsGroup() throws Exception {
    objects.createBoundClaim("written", "Filesystem");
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
        new PodSpecBuilder(
                StorageObjectFactory.pod(container, StorageObjectFactory.volume("written")))
            .withRestartPolicy("Never")
            .withNewSecurityContext()
            .withRunAsUser(1000L)
            .withFsGroup(2000L)
            .endSecurityContext()
            .build());
    kubelet.await("writer", "terminated", pod -> "Succeeded".equals(pod.getStatus().getPhase()));
    assertThat(log("writer")).isEqualTo("2000\n");
    Path files = driver.files("written");
    assertThat(files.resolve("file")).hasContent("mine");
    assertThat(files.resolve("a/b/file")).hasContent("deep");
    KubeletUnderTest.await(
        () -> "a terminated pod still has its volume: " + driver.calls("written"),
        () -> driver.calls("written").contains("unstage"));
    kubelet.delete("writer");
    kubelet.awaitGone("writer");
    assertThat(driver.calls("written")).containsExactly("stage", "publish", "unpublish", "unstage");
    assertThat(files.resolve("file")).hasContent("mine");
  }

  /** Mounts as CSI driver pods do, whose manifests use the default kubelet directory. */
  @Test
  void containerMountsPropagateToHost() throws Exception {
    String line =
        "trap exit TERM; cd /var/lib/kubelet/plugins && mkdir here && mount -t tmpfs none here;"
            + " sleep 1000 & wait";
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
            .addNewVolume()
            .withName("home")
            .withNewHostPath("/var/lib/kubelet", "Directory")
            .endVolume()
            .build());
    LinuxMounter mounts = new LinuxMounter();
    Path place = kubelet.config().rootDir().resolve("plugins/here");
    KubeletUnderTest.await(
        () -> "the mount did not propagate to the host", () -> mounts.isMounted(place));
    kubelet.delete("mounter");
    kubelet.awaitGone("mounter");
    mounts.unmountBelow(place);
  }

  @Test
  void containerGetsBlockDevice() throws Exception {
    objects.createBoundClaim("raw", "Block");
    var container =
        new ContainerBuilder(shell("c", "test -c /dev/raw && head -c 3 /dev/raw | wc -c"))
            .addNewVolumeDevice("/dev/raw", "data")
            .build();
    kubelet.create(
        "reader",
        new PodSpecBuilder()
            .withRestartPolicy("Never")
            .addToContainers(container)
            .addToVolumes(StorageObjectFactory.volume("raw"))
            .build());
    kubelet.await("reader", "terminated", pod -> !"Pending".equals(pod.getStatus().getPhase()));
    KubeletUnderTest.await(() -> "not read", () -> log("reader").equals("3\n"));
    kubelet.delete("reader");
    kubelet.awaitGone("reader");
    Path left = kubelet.config().rootDir().resolve("plugins/kubernetes.io/csi/volumeDevices");
    assertThat(Files.exists(left.resolve("publish/raw"))).isFalse();
    assertThat(Files.exists(left.resolve("raw"))).isFalse();
  }
}
