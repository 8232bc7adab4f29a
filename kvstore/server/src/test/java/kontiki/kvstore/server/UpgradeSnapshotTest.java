package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.base.Release;
import kontiki.base.ReleaseRecord;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.api.upgrade.UpgradeSnapshotFiles;
import kontiki.kvstore.server.snapshot.SnapshotRestorer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the snapshot that a member takes before a release first opens its data. */
class UpgradeSnapshotTest {
  private static final Release OTHER = new Release("0.9.0", "other");

  @TempDir Path directory;

  @Test
  void savesEveryWriteOfAKilledMemberOfAnEarlierRelease() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = cluster.dataDirectory(1);
      Files.move(ReleaseCompatibilityTest.unpack("store-data", directory).resolve("data"), data);
      // What a crash during an earlier attempt leaves behind.
      Files.writeString(
          Files.createDirectories(data.resolve("member/db.incoming")).resolve("temporary"), "part");

      cluster.startAll();

      assertThat(snapshots(data)).hasSize(1);
      Path restored = directory.resolve("restored");
      SnapshotRestorer.Summary summary =
          SnapshotRestorer.run(
              snapshots(data).getFirst(), restored, new SnapshotRestorer.Options(0, true));
      assertThat(summary.revision()).isEqualTo(46);
      assertThat(ReleaseCompatibilityTest.contents(restored))
          .isEqualTo(ReleaseCompatibilityTest.expected());
    }
  }

  @Test
  void takesOneSnapshotForEachChangeOfRelease() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      Path data = cluster.dataDirectory(1);
      restart(cluster);
      assertThat(snapshots(data)).isEmpty();

      new MemberRelease(data).record().write(OTHER);
      restart(cluster);
      assertThat(snapshots(data)).hasSize(1);

      Files.delete(snapshots(data).getFirst());
      restart(cluster);
      assertThat(snapshots(data)).isEmpty();
    }
  }

  @Test
  void leavesTheDataUnchangedUntilTheSnapshotFits() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 128);
        TestCluster cluster = TestCluster.started(disk.path(), 1)) {
      Path data = cluster.dataDirectory(1);
      try (KvClient client = cluster.client(1)) {
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 8; i++) {
          client.put(ByteString.copyFromUtf8("key" + i), ByteString.copyFrom(value));
        }
      }
      cluster.stop(1);
      new MemberRelease(data).record().write(OTHER);
      Path filler = disk.fill(24 << 20);
      Map<Path, String> before = hashes(data);

      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("has not opened the data")
          .hasMessageContaining("too full for a snapshot of about 8")
          .hasMessageEndingWith("member/skip-upgrade-snapshot");
      assertThat(hashes(data)).isEqualTo(before);

      Files.delete(filler);
      cluster.startAll();
      assertThat(snapshots(data)).hasSize(1);
    }
  }

  @Test
  void theSkipMarkerAppliesToOneUpgrade() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      MemberRelease member = new MemberRelease(cluster.dataDirectory(1));
      member.record().write(OTHER);
      Files.createFile(member.skipMarker());
      restart(cluster);
      restart(cluster);
      assertThat(snapshots(member.dataDirectory())).isEmpty();

      member.record().write(OTHER);
      restart(cluster);
      assertThat(snapshots(member.dataDirectory())).hasSize(1);
    }
  }

  @Test
  void refusesDataOfALaterFormat() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      Path data = cluster.dataDirectory(1);
      cluster.stop(1);
      Files.writeString(
          new MemberRelease(data).record().file(),
          "version=9.0.0\ncommit=c\nformat=%d\nadded=later\n".formatted(ReleaseRecord.FORMAT + 1));
      Map<Path, String> before = hashes(data);

      assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("install 9.0.0 (commit c)");
      assertThatThrownBy(() -> OfflineMaintenance.defragment(data))
          .hasMessageContaining("install 9.0.0 (commit c)");
      assertThat(hashes(data)).isEqualTo(before);
    }
  }

  private static void restart(TestCluster cluster) throws InterruptedException {
    cluster.stop(1);
    cluster.startAll();
  }

  private static List<Path> snapshots(Path data) throws IOException {
    return UpgradeSnapshot.standaloneFiles(data).list().stream()
        .map(UpgradeSnapshotFiles.Entry::file)
        .toList();
  }

  private static Map<Path, String> hashes(Path data) throws IOException {
    Map<Path, String> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString());
      }
    }
    return hashes;
  }
}
