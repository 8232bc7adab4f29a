package kontiki.node.kubelet.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import kontiki.node.kubelet.files.DiskUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeUsageCacheTest {
  @TempDir Path root;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final VolumeUsageCache counts = new VolumeUsageCache(5, tasks::add);

  private Path volume(String name, int files) throws IOException {
    Path volume = Files.createDirectory(root.resolve(name));
    for (int i = 0; i < files; i++) {
      Files.createFile(volume.resolve("f" + i));
    }
    return volume;
  }

  private List<Long> inodes(int second, Path... volumes) {
    var contents = counts.of(List.of(volumes), Instant.ofEpochSecond(second));
    return List.of(volumes).stream().map(contents::get).map(DiskUsage::inodes).toList();
  }

  @Test
  void measuresLargeVolumesInOneBackgroundTask() throws IOException {
    Path first = volume("first", 20);
    Path second = volume("second", 30);
    assertThat(inodes(0, first, second)).containsExactly(6L, 2L);
    assertThat(inodes(100, first, second)).containsExactly(6L, 2L);
    assertThat(inodes(100, volume("other", 3))).containsExactly(4L);
    assertThat(counts.isCounting()).isTrue();
    tasks.remove().run();
    assertThat(inodes(101, first, second)).containsExactly(21L, 31L);
    assertThat(counts.isCounting()).isFalse();
    assertThat(tasks).isEmpty();
  }

  @Test
  void keepsLastMeasurementUntilNextCompletes() throws IOException {
    Path large = volume("large", 20);
    inodes(0, large);
    tasks.remove().run();
    inodes(1, large);
    Files.delete(large.resolve("f0"));
    assertThat(inodes(61, large)).containsExactly(21L);
    tasks.remove().run();
    assertThat(inodes(62, large)).containsExactly(20L);
  }
}
