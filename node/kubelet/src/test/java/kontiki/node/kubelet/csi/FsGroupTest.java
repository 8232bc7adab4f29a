package kontiki.node.kubelet.csi;

import static kontiki.node.kubelet.csi.VolumeFixture.ownership;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a volume's ownership is changed to a pod's fsGroup. */
class FsGroupTest {
  private static final String VOLUME = "pvc-00000001";
  private static final String GROUP = "{'fsGroup':7}";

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

  private void bound(String kind) throws IOException {
    switch (kind) {
      case "disk" -> node.createBoundClaim(NodeDisk.DRIVER, VOLUME, "{}");
      case "local" ->
          node.createBoundClaim(
              "",
              VOLUME,
              "{'csi':null,'local':{'path':'%s'}}"
                  .formatted(Files.createDirectory(directory.resolve("local"))));
      default -> {
        node.driver(kind, "{}");
        node.createBoundClaim(kind, VOLUME, "{}");
      }
    }
  }

  /** Sets the private mode that PostgreSQL requires for its data directory. */
  private static Path keepPrivate(Path volume) throws IOException {
    return Files.setAttribute(Files.createDirectory(volume.resolve("base")), "unix:mode", 0700);
  }

  @ParameterizedTest
  @CsvSource({
    "driver.test, , 2770", "driver.test, OnRootMismatch, 700",
    "local, , 2770", "local, OnRootMismatch, 700",
    "disk, , 700", "disk, Always, 2770",
  })
  void appliesNextPodsChangePolicyOnce(String kind, String policy, String mode) throws IOException {
    bound(kind);
    String context =
        policy == null ? GROUP : "{'fsGroup':7,'fsGroupChangePolicy':'%s'}".formatted(policy);
    Pod first = node.pod("first", VOLUME, context);
    Path base = keepPrivate(node.prepare(first));
    node.prepare(first);
    assertThat(ownership(base)).isEqualTo("0:7 700");
    node.tearDown(first);
    assertThat(ownership(node.prepare(node.pod("next", VOLUME, context)).resolve("base")))
        .isEqualTo("0:7 " + mode);
  }

  @Test
  void keepsOwnershipOfLocalVolumeInUse() throws IOException {
    bound("local");
    Path base = keepPrivate(node.prepare(node.pod("first", VOLUME, GROUP)));
    node.prepare(node.pod("second", VOLUME, GROUP));
    assertThat(ownership(base)).isEqualTo("0:7 700");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "disk"})
  void readOnlyPodDoesNotChangeOwnership(String kind) throws IOException {
    bound(kind);
    Pod pod = node.pod("reader", VOLUME, GROUP);
    pod.getSpec().getVolumes().getFirst().getPersistentVolumeClaim().setReadOnly(true);
    assertThat(ownership(node.prepare(pod))).startsWith("0:0");
  }

  @Test
  void keepsExecutableBitsAndDoesNotFollowSymlinks() throws IOException {
    bound("local");
    Path outside = keepPrivate(directory);
    Files.createSymbolicLink(directory.resolve("local/link"), outside);
    Path program =
        Files.setAttribute(Files.createFile(directory.resolve("local/program")), "unix:mode", 0700);
    node.prepare(node.pod("p", VOLUME, GROUP));
    assertThat(ownership(program)).isEqualTo("0:7 760");
    assertThat(ownership(outside)).isEqualTo("0:0 700");
  }
}
