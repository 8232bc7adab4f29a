package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.csi.VolumeBench;
import kontiki.node.kubelet.files.DeepTree;
import kontiki.node.kubelet.files.TreeDeletion;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a pod starts only with its own data, and that volume contents cannot break the node.
 */
class PersistentDataTest {
  private static final String DISK = "pvc-00000001";
  private static final String CLONE = "pvc-00000002";
  @TempDir private Path directory;
  private VolumeBench node;

  @BeforeEach
  void begin() throws IOException {
    node = new VolumeBench(directory);
  }

  @AfterEach
  void end() throws IOException {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void aPodOnAnotherNodeThanItsVolumeDoesNotStart() {
    node.bound(
        NodeDisk.DRIVER,
        DISK,
        "{'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':[{'key':'zone','operator':'In','values':['a']}]}]}}}");
    Pod pod = node.pod("p", DISK, "{}");
    assertThatThrownBy(() -> node.prepare(pod)).hasMessageContaining("does not match node n1");
    assertThat(directory.resolve("disks").resolve(DISK)).doesNotExist();
    node.client()
        .resource(Node.class)
        .mergePatch("n1", Map.of("metadata", Map.of("labels", Map.of("zone", "a"))));
    assertThat(node.prepare(pod)).isDirectory();
  }

  @Test
  void aDirectoryThatHadDataIsNotCreatedAgain() throws IOException {
    node.bound(NodeDisk.DRIVER, DISK, "{}");
    node.client()
        .resource(PersistentVolume.class)
        .mergePatch(
            DISK, Map.of("metadata", Map.of("annotations", Map.of(NodeDisk.HAS_DATA, "true"))));
    Pod pod = node.pod("p", DISK, "{}");
    assertThatThrownBy(() -> node.prepare(pod)).hasMessageContaining("is missing on node n1");
    Files.writeString(
        Files.createDirectories(directory.resolve("disks").resolve(DISK)).resolve("table"),
        "restored");
    assertThat(node.prepare(pod).resolve("table")).hasContent("restored");
  }

  @Test
  void aDeepClaimGetsItsGroupAndIsClonedAndDeleted() throws Exception {
    Path disks = directory.resolve("disks");
    DeepTree.create(Files.createDirectories(disks.resolve(DISK)), 300);
    node.bound(NodeDisk.DRIVER, DISK, "{}");
    Pod pod = node.pod("p", DISK, "{'fsGroup':7}");
    node.prepare(pod);
    node.end(pod);
    KubeletUnderTest.await(() -> "not copied", () -> node.disks().copy(DISK, CLONE));
    assertThat(DeepTree.list(disks.resolve(CLONE))).hasSize(600).allMatch(file -> file.gid() == 7);
    node.disks().delete(DISK);
    node.disks().delete(CLONE);
    assertThat(disks).isEmptyDirectory();
  }

  @Test
  void aDeepEmptyDirIsDeleted() throws IOException {
    Pod pod = node.pod("p", "{'volumes':[{'name':'data','emptyDir':{}}]}");
    DeepTree.create(node.prepare(pod), 30);
    node.end(pod);
    assertThat(directory.resolve("pods")).isEmptyDirectory();
  }

  @Test
  void aLeftoverThatCannotBeDeletedDoesNotStopAStart() throws IOException {
    LinuxMounts mounts = new LinuxMounts();
    Path stuck = Files.createDirectories(directory.resolve("disks/.gone-" + DISK + "/stuck"));
    mounts.memory(stuck, null);
    Path deep = Files.createDirectories(directory.resolve("disks/.gone-" + CLONE));
    DeepTree.create(deep, 30);
    NodeDisks disks = NodeDisks.open(directory.resolve("disks"), mounts);
    assertThat(deep).doesNotExist();
    mounts.unmountBelow(stuck);
    disks.delete(DISK);
    assertThat(directory.resolve("disks")).isEmptyDirectory();
  }

  @Test
  void aSubPathWithAnOddNameDoesNotBreakOtherMounts() throws Exception {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    Shell.run(volume, "n=$(printf 'a\\377\\r - b'); mkdir \"$n\"; ln -s \"$n\" link");
    LinuxMounts mounts = new LinuxMounts();
    Path place = directory.resolve("shown/0");
    new SubPaths(mounts).show(volume, "link", place);
    assertThat(mounts.isMounted(place)).isTrue();
    mounts.unmountBelow(place);
    assertThat(mounts.isMounted(place)).isFalse();
    TreeDeletion.delete(volume);
  }
}
