package kontiki.node.kubelet.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.RandomAccessFile;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.files.DeepTree;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.TreeDeleter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests file system and volume stats. */
class VolumeStatsProviderTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:00:00Z");

  @TempDir Path pod;
  private Path directory;
  private final VolumeStatsProvider stats = new VolumeStatsProvider();
  private Path cache;

  @BeforeEach
  void createVolumes() throws Exception {
    directory = pod.resolve("volumes");
    cache = Files.createDirectories(directory.resolve("kubernetes.io~empty-dir/cache"));
    Files.writeString(cache.resolve("one"), "12345");
    Files.createSymbolicLink(cache.resolve("loop"), cache);
    Path settings = Files.createDirectories(directory.resolve("kubernetes.io~configmap/settings"));
    Files.writeString(Files.createDirectory(settings.resolve("deep")).resolve("two"), "123");
  }

  private VolumeStatsProvider.PodVolumeStats read(Instant now) {
    return stats.read(directory, FilesystemStats.of(directory, now));
  }

  @Test
  void reportsStatsPerVolume() {
    VolumeStatsProvider.PodVolumeStats pod = read(NOW);
    assertThat(pod.volumes())
        .extracting(
            each -> ((Map<?, ?>) each).get("name"), each -> ((Map<?, ?>) each).get("inodesUsed"))
        .containsExactly(tuple("settings", 3L), tuple("cache", 3L));
    assertThat(pod.bytes()).containsOnlyKeys("settings", "cache").doesNotContainValue(0L);
    assertThat(pod.total())
        .isEqualTo(new DiskUsage(pod.bytes().get("settings") + pod.bytes().get("cache"), 6));
  }

  @Test
  void cachesUsageForOneMinute() throws Exception {
    DiskUsage before = read(NOW).total();
    Files.writeString(cache.resolve("three"), "1");
    assertThat(read(NOW.plus(Duration.ofSeconds(59))).total()).isEqualTo(before);
    assertThat(read(NOW.plus(Duration.ofSeconds(60))).total())
        .isEqualTo(before.plus(DiskUsage.of(cache.resolve("three"))));
  }

  /** CVE-2020-8557. */
  @Test
  void countsWritesToHostsAndTerminationFiles() throws Exception {
    long before = read(NOW).total().bytes();
    Files.write(pod.resolve("etc-hosts"), new byte[1 << 20]);
    Files.write(
        Files.createDirectories(pod.resolve("containers/c")).resolve("termination-0"),
        new byte[1 << 20]);
    assertThat(read(NOW).total().bytes() - before).isGreaterThanOrEqualTo(2 << 20);
  }

  @Test
  void countsHardLinksOnceAndIgnoresHoles() throws Exception {
    Files.createLink(
        cache.resolve("second"), Files.write(cache.resolve("first"), new byte[1 << 20]));
    try (RandomAccessFile sparse = new RandomAccessFile(cache.resolve("sparse").toFile(), "rw")) {
      sparse.setLength(1 << 30);
    }
    assertThat(read(NOW).bytes().get("cache")).isBetween(1L << 20, (2L << 20) - 1);
  }

  @Test
  void countsFilesBeyondPathLengthLimit() throws Exception {
    DeepTree.create(cache, 50);
    long inodes = DiskUsage.of(cache).inodes();
    TreeDeleter.delete(cache);
    assertThat(inodes).isEqualTo(103);
  }

  @Test
  void podWithoutVolumesHasNoVolumeStats() {
    Path none = directory.resolve("none/volumes");
    assertThat(stats.read(none, FilesystemStats.of(directory, NOW)))
        .isEqualTo(new VolumeStatsProvider.PodVolumeStats(List.of(), Map.of(), DiskUsage.NONE));
  }

  @Test
  void fileSystemCapacityMatchesKernel() throws Exception {
    FilesystemStats disk = FilesystemStats.of(directory, NOW);
    FileStore store = Files.getFileStore(directory);
    assertThat(disk.capacityBytes()).isEqualTo(store.getTotalSpace());
    assertThat(disk.inodesFree()).isBetween(0L, disk.inodes());
    assertThat(disk.isSameAs(FilesystemStats.of(cache, NOW))).isTrue();
    assertThat(disk.isSameAs(FilesystemStats.of(Path.of("/proc"), NOW))).isFalse();
    assertThatThrownBy(() -> FilesystemStats.of(directory.resolve("none"), NOW))
        .hasMessageContaining("cannot get file system stats");
  }
}
