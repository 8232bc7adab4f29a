package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.settings.EvictionSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.VolumeDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeDiskReporterTest {
  private static final Path OTHER_FILESYSTEM = Path.of("/proc");

  @TempDir private Path disks;

  private VolumeDisk report(Path rootDir, Path images) throws IOException {
    JsonObject hard = JsonObject.of("nodefs.available", "1Ki", "imagefs.available", "2Ki");
    var thresholds = EvictionSettings.of(JsonObject.of("evictionHard", hard)).thresholds();
    var reporter =
        new VolumeDiskReporter(
            disks, rootDir, () -> List.of(images), thresholds, Duration.ofHours(1));
    return VolumeDisk.of(reporter.report().toJson());
  }

  @Test
  void reservesTheHighestThresholdThatAppliesToTheVolumes() throws IOException {
    assertThat(report(disks, disks).bytes().reserved()).isEqualTo(2048);
    assertThat(report(disks, OTHER_FILESYSTEM).bytes().reserved()).isEqualTo(1024);
    assertThat(report(OTHER_FILESYSTEM, OTHER_FILESYSTEM).bytes().reserved())
        .as("the share below which the kubelet deletes kept data")
        .isEqualTo(FilesystemSpace.of(disks).capacityBytes() / 100 * 10);
  }

  @Test
  void listsOnlyTheCurrentVolumes() throws IOException {
    Files.createDirectory(disks.resolve("pvc-00000001"));
    Files.createDirectory(disks.resolve(".replaced-pvc-00000002-1000"));

    assertThat(report(disks, disks).volumes()).containsExactly("pvc-00000001");
  }
}
