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
import java.util.Optional;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.csi.VolumeFixture;
import kontiki.node.kubelet.files.DeepTree;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.orchestrator.objects.volume.NodeDisk;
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

  @Test
  void podDoesNotStartOnDifferentNodeThanItsVolume() {
    node.createBoundClaim(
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
  void doesNotRecreateDirectoryThatHadData() throws IOException {
    node.createBoundClaim(NodeDisk.DRIVER, DISK, "{}");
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
  void appliesFsGroupClonesAndDeletesDeepPvc() throws Exception {
    Path disks = directory.resolve("disks");
    DeepTree.create(Files.createDirectories(disks.resolve(DISK)), 300);
    node.createBoundClaim(NodeDisk.DRIVER, DISK, "{}");
    Pod pod = node.pod("p", DISK, "{'fsGroup':7}");
    node.prepare(pod);
    node.tearDown(pod);
    KubeletUnderTest.await(() -> "not copied", () -> node.disks().copy(DISK, CLONE));
    assertThat(DeepTree.list(disks.resolve(CLONE))).hasSize(600).allMatch(file -> file.gid() == 7);
    node.disks().delete(DISK);
    node.disks().delete(CLONE);
    assertThat(disks).isEmptyDirectory();
  }

  @Test
  void recordsThatAPodUsedARecyclableHostPath() throws IOException {
    node.createBoundClaim(NodeDisk.DRIVER, DISK, "{}");
    node.change(
        DISK, "{'csi':null,'persistentVolumeReclaimPolicy':'Recycle','hostPath':{'path':'/data'}}");
    PersistentVolume volume = node.client().resource(PersistentVolume.class).get(DISK);
    HostPathUsage usage = new HostPathUsage(directory);
    assertThat(usage.wasUsed(volume)).isFalse();
    node.prepare(node.pod("p", DISK, "{}"));
    assertThat(usage.wasUsed(volume)).isTrue();
  }

  @Test
  void deletesDeepEmptyDir() throws IOException {
    Pod pod = node.pod("p", "{'volumes':[{'name':'data','emptyDir':{}}]}");
    DeepTree.create(node.prepare(pod), 30);
    node.tearDown(pod);
    assertThat(directory.resolve("pods")).isEmptyDirectory();
  }

  @Test
  void undeletableLeftoverDoesNotBlockStartup() throws IOException {
    LinuxMounter mounts = new LinuxMounter();
    Path stuck = Files.createDirectories(directory.resolve("disks/.gone-" + DISK + "/stuck"));
    mounts.mountTmpfs(stuck, null);
    Path deep = Files.createDirectories(directory.resolve("disks/.gone-" + CLONE));
    DeepTree.create(deep, 30);
    NodeDiskDriver disks =
        NodeDiskDriver.open(directory.resolve("disks"), mounts, _ -> Optional.empty());
    assertThat(deep).doesNotExist();
    mounts.unmountBelow(stuck);
    disks.delete(DISK);
    assertThat(directory.resolve("disks")).isEmptyDirectory();
  }

  @Test
  void subPathWithUnusualNameDoesNotBreakOtherMounts() throws Exception {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    ShellRunner.run(volume, "n=$(printf 'a\\377\\r - b'); mkdir \"$n\"; ln -s \"$n\" link");
    LinuxMounter mounts = new LinuxMounter();
    Path place = directory.resolve("shown/0");
    new SubPathMounter(mounts).bindSubPath(volume, "link", place);
    assertThat(mounts.isMounted(place)).isTrue();
    mounts.unmountBelow(place);
    assertThat(mounts.isMounted(place)).isFalse();
    TreeDeleter.delete(volume);
  }
}
