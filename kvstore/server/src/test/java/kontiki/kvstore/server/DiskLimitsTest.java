package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member bounds what it keeps on its disk, and frees it when space is low. */
@Tag("long")
class DiskLimitsTest {
  private static final int MIB = 1 << 20;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  /** Takes a mebibyte in the log and in a snapshot file, but almost nothing in RocksDB. */
  private static final ByteString ZEROS = ByteString.copyFrom(new byte[MIB]);

  @TempDir Path directory;

  @Test
  void fewLargeEntriesDoNotFillTheDisk() throws Exception {
    try (SmallDisk _ = SmallDisk.mount(directory.resolve("m1"), 64);
        TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      write(client, 80);
      TestCluster.await("a small log", () -> bytes(cluster, "raft") <= 9 * MIB);
      assertNoAlarm(client);
    }
  }

  @Test
  void logIsTruncatedFurtherBeforeTheAlarmIsRaised() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("m1"), 256);
        TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      write(client, 24);
      assertThat(bytes(cluster, "raft")).isGreaterThan(24 * MIB);
      // The reserve is 32 MiB. The file takes its space in one step.
      long filler = Files.getFileStore(disk.path()).getUsableSpace() - 28 * MIB;
      Process allocation =
          new ProcessBuilder("fallocate", "-l", "" + filler, disk.path() + "/filler").start();
      assertThat(allocation.waitFor()).isZero();
      TestCluster.await("a small log", () -> bytes(cluster, "raft") <= 9 * MIB);
      write(client, 20);
      assertNoAlarm(client);
    }
  }

  @Test
  void fetchingFollowerHoldsLogAndCheckpointOnlyWhileThereIsSpace() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("m1"), 96);
        TestCluster cluster = TestCluster.started(directory, 2);
        KvClient client = cluster.client(1)) {
      RaftNode follower = cluster.server(2).node();
      long member = cluster.server(1).role().self();
      follower.request(member, new PeerMessage.CheckpointOpen()).join();
      Runnable keepFetching =
          () -> follower.request(member, new PeerMessage.FetchingSnapshot(false)).join();
      for (int i = 0; i < 24; i++) {
        write(client, 1);
        keepFetching.run();
      }
      assertThat(bytes(cluster, "raft")).as("twice the usual limit").isGreaterThan(24 * MIB);
      assertThat(bytes(cluster, "checkpoints")).isPositive();
      var _ = disk.fill(20 * MIB);
      TestCluster.await(
          "the space to be freed",
          () -> {
            keepFetching.run();
            return bytes(cluster, "raft") <= 16 * MIB && bytes(cluster, "checkpoints") == 0;
          });
      assertNoAlarm(client);
    }
  }

  @Test
  void snapshotThatDoesNotFitIsRefused() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("m1"), 64);
        TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      write(client, 30);
      Path filler = disk.fill(24 * MIB);
      long bytesBefore = bytes(cluster, "snapshots");
      assertThatThrownBy(() -> readSnapshot(client))
          .hasMessageContaining(EtcdError.NO_SPACE.message());
      assertThat(bytes(cluster, "snapshots")).isEqualTo(bytesBefore);
      client.put(KEY, KEY);
      assertNoAlarm(client);
      Files.delete(filler);
      assertThat(readSnapshot(client)).isGreaterThan(30 * MIB);
    }
  }

  /** RocksDB keeps deleted values in its write buffers and files until it compacts them. */
  @Test
  void compactedHistoryDoesNotCountAgainstTheQuota() throws Exception {
    byte[] value = new byte[4_000];
    new SplittableRandom(1).nextBytes(value);
    try (TestCluster cluster = new TestCluster(directory, 1).with(TestLimits.withQuota(200_000))) {
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        for (int round = 0; round < 3; round++) {
          while (client.status().getDbSize() < 180_000) {
            client.put(KEY, ByteString.copyFrom(value));
          }
          long revision = client.status().getHeader().getRevision();
          client.compact(CompactionRequest.newBuilder().setRevision(revision).build());
          TestCluster.await("a defragmentation", () -> client.status().getDbSize() < 50_000);
        }
        assertNoAlarm(client);
      }
    }
  }

  private static void write(KvClient client, int mebibytes) {
    for (int i = 0; i < mebibytes; i++) {
      client.put(KEY, ZEROS);
    }
  }

  private static long readSnapshot(KvClient client) {
    long bytes = 0;
    for (var parts = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        parts.hasNext(); ) {
      bytes += parts.next().getBlob().size();
    }
    return bytes;
  }

  private static void assertNoAlarm(KvClient client) {
    assertThat(client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
        .isEmpty();
  }

  private static long bytes(TestCluster cluster, String subdirectory) {
    return bytes(cluster.dataDirectory(1).resolve("member").resolve(subdirectory).toFile());
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(DiskLimitsTest::bytes).sum();
  }
}
