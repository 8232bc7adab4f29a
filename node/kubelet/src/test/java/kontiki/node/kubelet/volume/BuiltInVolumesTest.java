package kontiki.node.kubelet.volume;

import static kontiki.node.kubelet.csi.VolumeFixture.ownership;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.csi.VolumeFixture;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests memory-backed volumes, devices and host directories with real mounts. */
class BuiltInVolumesTest {
  @TempDir private Path directory;
  private VolumeFixture node;

  @BeforeEach
  void setUp() throws IOException {
    node = new VolumeFixture(directory);
  }

  @AfterEach
  void tearDown() throws IOException {
    if (node != null) {
      node.close();
    }
  }

  private Pod inMemory(String sizeLimit, String memory) {
    return node.pod(
        "p",
        """
        {'containers':[{'name':'c','resources':{'limits':{%s}}}],'securityContext':{'fsGroup':7},
         'volumes':[{'name':'data','emptyDir':{'medium':'Memory'%s}}]}\
        """
            .formatted(
                memory == null ? "" : "'memory':'" + memory + "'",
                sizeLimit == null ? "" : ",'sizeLimit':'" + sizeLimit + "'"));
  }

  @ParameterizedTest
  @CsvSource({",,64", ",16Mi,16", "1Mi,16Mi,1", "32Mi,16Mi,16", "1Gi,,64", "0,16Mi,16"})
  void memoryVolumeUsesSmallestLimit(String sizeLimit, String memory, long mebibytes) {
    assertThat(node.prepare(inMemory(sizeLimit, memory)).toFile().getTotalSpace())
        .isEqualTo(mebibytes << 20);
  }

  @Test
  void restoresModeAndLimitAfterReboot() throws IOException {
    Pod pod = inMemory("1Mi", null);
    Path place = node.prepare(pod);
    FileModeAndGroup.mode(place, 0750);
    assertThat(ownership(node.prepare(pod))).as("the value set by the pod").isEqualTo("0:7 750");
    new LinuxMounter().unmountBelow(place);
    assertThat(ownership(node.prepare(pod))).isEqualTo("0:7 3777");
    assertThatThrownBy(() -> Files.write(place.resolve("large"), new byte[2 << 20]))
        .isInstanceOf(IOException.class);
  }

  @Test
  void localVolumeIsInThePodsDirectoryAndOutlivesIt() throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    Files.writeString(data.resolve("file"), "kept");
    node.createBoundClaim("", "v", "{'csi':null,'local':{'path':'%s'}}".formatted(data));
    Pod pod = node.pod("p", "v", "{}");
    Path podDirectory = directory.resolve("pods").resolve(pod.getMetadata().getUid());

    assertThat(node.prepare(pod)).isEqualTo(data);
    assertThat(podDirectory.resolve("volumes/kubernetes.io~local-volume/v/file"))
        .hasContent("kept");
    node.tearDown(pod);

    assertThat(podDirectory).doesNotExist();
    assertThat(data.resolve("file")).hasContent("kept");
  }

  @Test
  void localDeviceIsOnlyUsableAsBlockDevice() throws Exception {
    ShellRunner.run(directory, "mknod device b 0 0; ln -s device by-id");
    node.createBoundClaim(
        "",
        "v",
        "{'csi':null,'volumeMode':'Block','local':{'path':'%s/by-id'}}".formatted(directory));
    Pod pod = node.pod("p", "v", "{'fsGroup':7}");
    assertThat(node.prepare(pod)).isEqualTo(directory.resolve("device").toRealPath());
    assertThat(ownership(directory.resolve("device"))).startsWith("0:0");
    node.change("v", "{'volumeMode':'Filesystem'}");
    assertThatThrownBy(() -> node.prepare(pod)).hasMessageContaining("is a block device");
    node.change("v", "{'volumeMode':'Block','local':{'path':'%s'}}".formatted(directory));
    assertThatThrownBy(() -> node.prepare(pod)).hasMessageContaining("is not a block device");
  }

  @Test
  void nodeDirectoryUsesModeFromStorageClass() throws IOException {
    node.createBoundClaim(
        NodeDisk.DRIVER, "pvc-00000001", "{'csi':{'volumeAttributes':{'mode':'0750'}}}");
    assertThat(ownership(node.prepare(node.pod("p", "pvc-00000001", "{}")))).isEqualTo("0:0 750");
    node.createBoundClaim(NodeDisk.DRIVER, "pvc-00000002", "{}");
    assertThat(ownership(node.prepare(node.pod("q", "pvc-00000002", "{}")))).isEqualTo("0:0 777");
  }
}
