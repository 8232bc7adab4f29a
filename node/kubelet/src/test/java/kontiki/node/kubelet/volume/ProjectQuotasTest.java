package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.csi.VolumeFixture;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests quotas on node disk volumes, on kernels that support them, such as Debian's. */
class ProjectQuotasTest {
  private static final String VOLUME = "pvc-00000001";
  private static final String CLONE = "pvc-00000002";
  private static final String RESTORED = "pvc-00000099";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mkfs.ext4 -q -O quota,project", "mkfs.xfs -q"})
  void limitsVolumeToRequestedSize(String format) throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    String lack =
        ShellRunner.run(
            directory,
            "modprobe -q loop || true; mkdir node; truncate -s 300M image; %s image && mount -o loop,prjquota image node || echo refused"
                .formatted(format));
    assumeTrue(
        !lack.endsWith("refused"),
        "no project quotas here, try tests/tools/guests/debian-kernel: " + lack);
    try (VolumeFixture node = new VolumeFixture(directory.resolve("node"))) {
      node.createBoundClaim(NodeDisk.DRIVER, VOLUME, "{'capacity':{'storage':'1Mi'}}");
      Pod pod = node.pod("p", VOLUME, "{}");
      Path place = node.prepare(pod);
      assertThat(canWriteTwoMebibytes(place, "one")).isFalse();
      assertThat(node.stats(pod)).containsEntry("capacityBytes", 1L << 20);

      node.change(VOLUME, "{'capacity':{'storage':'3Mi'}}");
      assertThat(canWriteTwoMebibytes(node.prepare(pod), "one")).isTrue();
      assertThat((long) node.stats(pod).get("usedBytes")).isBetween(2L << 20, 3L << 20);

      KubeletUnderTest.await(() -> "not copied", () -> node.disks().copy(VOLUME, CLONE));
      node.createBoundClaim(NodeDisk.DRIVER, CLONE, "{'capacity':{'storage':'5Mi'}}");
      Path clone = node.prepare(node.pod("q", CLONE, "{}"));
      assertThat(canWriteTwoMebibytes(clone, "two")).as("the volume has its own limit").isTrue();
      assertThat(canWriteTwoMebibytes(clone, "three"))
          .as("copied data counts toward the quota")
          .isFalse();
      node.tearDown(pod);

      Path disks = directory.resolve("node/disks");
      var deleted = DeletedVolumeStore.open(disks, Duration.ofDays(1), InstantSource.system());
      VolumeOwner owner = new VolumeOwner("shop", new JsonObject());
      deleted.keep(VOLUME, owner, Long.MAX_VALUE);
      node.disks().delete(VOLUME);
      assertThat(deleted.restore(VOLUME, RESTORED, owner)).isTrue();
      node.createBoundClaim(NodeDisk.DRIVER, RESTORED, "{'capacity':{'storage':'5Mi'}}");
      Pod next = node.pod("r", RESTORED, "{}");
      Path restored = node.prepare(next);
      assertThat(canWriteTwoMebibytes(restored, "two")).as("the limit has grown").isTrue();
      assertThat(canWriteTwoMebibytes(restored, "three")).as("the old data counts").isFalse();
      node.tearDown(next);
      node.disks().delete(RESTORED);
      assertThat(disks.toFile().list())
          .containsExactlyInAnyOrder(CLONE, DeletedVolumeStore.DIRECTORY);
    } finally {
      new LinuxMounter().unmountBelow(directory);
    }
  }

  /** Writes like root in a container, which lacks the capability that bypasses ext4 quotas. */
  private static boolean canWriteTwoMebibytes(Path volume, String file) throws Exception {
    ShellRunner.run(
        volume,
        "setpriv --bounding-set -sys_resource dd if=/dev/zero of=%s bs=64k count=32 conv=fsync || true"
            .formatted(file));
    return Files.size(volume.resolve(file)) == 2 << 20;
  }
}
