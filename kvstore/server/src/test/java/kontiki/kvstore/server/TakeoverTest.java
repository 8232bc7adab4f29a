package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.MemberUpdateRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.wal.EtcdLog;
import kontiki.kvstore.api.wal.WalDirectory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a data directory of Debian's etcd is either migrated to this store or rejected. */
@Tag("long")
class TakeoverTest {
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(KeyRange.all().key())
          .setRangeEnd(KeyRange.all().end())
          .build();

  @TempDir Path directory;

  @BeforeEach
  void installed() {
    Assumptions.assumeTrue(
        RealEtcd.isInstalled() && Etcdctl.isInstalled(),
        "etcd and etcdctl are not installed (etcd-server, etcd-client)");
  }

  @Test
  void migratesOnceAndRejectsIfEtcdRanSince() throws IOException, InterruptedException {
    List<KeyValue> theirs = populateAndKillEtcd(20);
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(directory.resolve("etcd"), cluster.dataDirectory(1));
      for (int start = 0; start < 2; start++) {
        cluster.startAll();
        try (KvClient client = cluster.client(1)) {
          assertThat(client.range(ALL).getKvsList()).startsWith(theirs.toArray(KeyValue[]::new));
          assertThat(client.range(ALL).getKvsCount()).isEqualTo(theirs.size() + start);
          client.put(ByteString.copyFromUtf8("later"), ByteString.EMPTY);
        }
        cluster.stop(1);
      }

      Files.move(cluster.dataDirectory(1), directory.resolve("etcd"));
      try (RealEtcd etcd = RealEtcd.start(directory)) {
        assertThat(all(etcd.channel())).isEqualTo(theirs);
        put(etcd.channel(), "lost?");
        etcd.kill();
      }
      Files.move(directory.resolve("etcd"), cluster.dataDirectory(1));
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("which has run on it again since the migration");
    }
  }

  @Test
  void dropsTornLastRecord() throws IOException, InterruptedException {
    List<KeyValue> theirs = populateAndKillEtcd(20);
    List<Path> files = WalDirectory.files(directory.resolve("etcd/member/wal"));
    long end = EtcdLog.read(files).end();
    try (FileChannel log =
        FileChannel.open(files.getLast(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      // Append the start of the second record again, cut off by the end of the file.
      log.truncate(end + 20);
      assertThat(log.transferTo(16, 20, log.position(end))).isEqualTo(20);
    }
    assertMigrated(theirs);
  }

  @Test
  void dropsLastWriteWithUnwrittenMiddleSector() throws IOException, InterruptedException {
    List<KeyValue> theirs;
    try (RealEtcd etcd =
        RealEtcd.start(directory, "--backend-batch-interval=1h", "--backend-batch-limit=1000000")) {
      put(etcd.channel(), "kept");
      theirs = all(etcd.channel());
      put(etcd.channel(), "torn".repeat(1000));
      etcd.kill();
    }
    Path file = WalDirectory.files(directory.resolve("etcd/member/wal")).getLast();
    byte[] bytes = Files.readAllBytes(file);
    int sector = (new String(bytes, StandardCharsets.ISO_8859_1).indexOf("torn") / 512 + 2) * 512;
    Arrays.fill(bytes, sector, sector + 512, (byte) 0);
    Files.write(file, bytes);
    assertMigrated(theirs);
  }

  /**
   * Since 3.5, etcd responds once the entry is on disk and records the commit later. 3.4 writes
   * both together, so this test removes the commit record.
   */
  @Test
  void soleMemberTreatsAllLogEntriesAsCommitted() throws IOException, InterruptedException {
    List<KeyValue> theirs =
        populateAndKillEtcd(20, "--backend-batch-interval=1h", "--backend-batch-limit=1000000");
    Path file = WalDirectory.files(directory.resolve("etcd/member/wal")).getLast();
    ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    int last = 0;
    for (int at = 0; log.getLong(at) != 0; ) {
      last = at;
      // The record length and its padding.
      at += Long.BYTES + log.getInt(at) + (log.get(at + Long.BYTES - 1) & 7);
    }
    assertThat(log.get(last + Long.BYTES + 1))
        .as("the Raft hard state is the last record")
        .isEqualTo((byte) 3);
    Files.write(file, Arrays.copyOf(log.array(), last));
    assertMigrated(theirs);
  }

  @Test
  void reportsCorruptLogAndServesNothing() throws IOException, InterruptedException {
    var _ = populateAndKillEtcd(200);
    Path file = WalDirectory.files(directory.resolve("etcd/member/wal")).getLast();
    byte[] bytes = Files.readAllBytes(file);
    int value = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("of k0100");
    bytes[value]++;
    Files.write(file, bytes);
    assertRejected(file.getFileName() + " is damaged at byte ", "kontiki kv snapshot restore");
  }

  @Test
  void rejectsDirectoryOfRunningEtcd() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1);
        RealEtcd etcd = RealEtcd.start(directory)) {
      Files.createSymbolicLink(cluster.dataDirectory(1), directory.resolve("etcd"));
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("Stop etcd first");
      put(etcd.channel(), "still there");
    }
  }

  /** The migration may be killed at any step; its partial output is discarded. */
  @Test
  void interruptedMigrationRestarts() throws IOException, InterruptedException {
    List<KeyValue> theirs = populateAndKillEtcd(20);
    Path member = directory.resolve("etcd/member");
    Files.createDirectories(member.resolve("db.taken/half"));
    Files.writeString(member.resolve("taken-over"), "half");
    Files.writeString(member.resolve("etcd"), "half");
    assertMigrated(theirs);
  }

  @Test
  void migratesEachMemberOfRestoredCluster() throws IOException, InterruptedException {
    List<KeyValue> theirs;
    Path file;
    try (RealEtcd etcd = RealEtcd.start(directory)) {
      for (int i = 0; i < 50; i++) {
        put(etcd.channel(), "k" + i);
      }
      theirs = all(etcd.channel());
      file = etcd.snapshot(directory.resolve("snapshot.db"));
    }
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      for (int member = 1; member <= 3; member++) {
        String output =
            new Etcdctl("", cluster.pki())
                .run(
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--name=m" + member,
                    "--data-dir=" + cluster.dataDirectory(member),
                    "--initial-cluster=" + cluster.initialCluster(),
                    "--initial-cluster-token=another",
                    "--initial-advertise-peer-urls=" + cluster.peerUrl(member));
        assertThat(output).doesNotContain("Error");
      }
      cluster.startAll();
      for (int member = 1; member <= 3; member++) {
        try (KvClient client = cluster.client(member)) {
          assertThat(client.range(ALL).getKvsList()).isEqualTo(theirs);
          assertThat(
                  client
                      .cluster()
                      .memberList(MemberListRequest.getDefaultInstance())
                      .getMembersCount())
              .isEqualTo(3);
        }
      }
    }
  }

  /** No single member is guaranteed to have every write. */
  @Test
  void rejectsMemberOfMultiMemberCluster() throws IOException, InterruptedException {
    List<RealEtcd> both = RealEtcd.startTwo(directory);
    try (RealEtcd first = both.get(0);
        RealEtcd second = both.get(1)) {
      put(first.channel(), "a");
      first.kill();
      second.kill();
    }
    Files.move(directory.resolve("e0/etcd"), directory.resolve("etcd"));
    assertRejected("its cluster has 2 members", "etcdctl member remove");
  }

  @Test
  void migratesLastRemainingMemberAndOthersJoin() throws IOException, InterruptedException {
    List<KeyValue> theirs;
    List<RealEtcd> both = RealEtcd.startTwo(directory);
    try (RealEtcd first = both.get(0);
        RealEtcd second = both.get(1)) {
      put(second.channel(), "a");
      long id = KVGrpc.newBlockingStub(second.channel()).range(ALL).getHeader().getMemberId();
      MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(id).build();
      // etcd allows the removal once both members have been connected for a few seconds.
      TestCluster.await("the removal", () -> isDone(first.channel(), remove));
      TestCluster.await("a leader", () -> RealEtcd.isServing(first.channel()));
      put(first.channel(), "b");
      theirs = all(first.channel());
      first.kill();
    }
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(directory.resolve("e0/etcd"), cluster.dataDirectory(1));
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        // The peer URL has changed: etcd used a different port.
        MemberUpdateRequest move =
            MemberUpdateRequest.newBuilder()
                .setID(client.range(ALL).getHeader().getMemberId())
                .addPeerURLs(cluster.peerUrl(1))
                .build();
        assertThat(client.cluster().memberUpdate(move).getMembersCount()).isEqualTo(1);
        MemberAddRequest add =
            MemberAddRequest.newBuilder().addPeerURLs(cluster.peerUrl(2)).build();
        assertThat(client.cluster().memberAdd(add).getMembersCount()).isEqualTo(2);
      }
      var _ = cluster.join(2);
      cluster.awaitReady(2);
      try (KvClient client = cluster.client(2)) {
        assertThat(client.range(ALL).getKvsList()).isEqualTo(theirs);
      }
    }
  }

  @Test
  void leavesNonDataDirectoryUntouched() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = cluster.dataDirectory(1);
      Files.createDirectories(data.resolve("default.etcd/member"));
      assertStartFails(cluster, "specify one of " + data.resolve("default.etcd"));
      TestCluster.wipe(data);
      Files.createDirectories(data.resolve("wal"));
      Files.createDirectories(data.resolve("snap"));
      assertStartFails(cluster, "specify its parent");
      TestCluster.wipe(data);
      Files.writeString(data, "a snapshot");
      assertStartFails(cluster, "is a file, not a directory");
      Files.delete(data);
      Files.createDirectories(data.resolve("member/snap"));
      assertStartFails(cluster, "it has no log in " + data.resolve("member/wal"));
      assertThat(data.resolve("member")).isDirectoryNotContaining("glob:**db*");
    }
  }

  private static boolean isDone(Channel channel, MemberRemoveRequest remove) {
    try {
      return ClusterGrpc.newBlockingStub(channel).memberRemove(remove).getMembersCount() == 1;
    } catch (StatusRuntimeException e) {
      assertThat(e).hasMessageContaining("unhealthy cluster");
      return false;
    }
  }

  private static void assertStartFails(TestCluster cluster, String why) {
    assertThatThrownBy(() -> cluster.start(1))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining(why);
  }

  /** Sends that many puts, kills etcd with SIGKILL, and returns its keys. */
  private List<KeyValue> populateAndKillEtcd(int keys, String... flags)
      throws IOException, InterruptedException {
    try (RealEtcd etcd = RealEtcd.start(directory, flags)) {
      for (int i = 0; i < keys; i++) {
        put(etcd.channel(), "k%04d".formatted(i));
      }
      List<KeyValue> all = all(etcd.channel());
      etcd.kill();
      return all;
    }
  }

  private void assertMigrated(List<KeyValue> theirs) throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(directory.resolve("etcd"), cluster.dataDirectory(1));
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        assertThat(client.range(ALL).getKvsList()).isEqualTo(theirs);
      }
    }
  }

  /** Asserts that every start fails with this message and leaves no data of this store. */
  private void assertRejected(String why, String advice) throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(directory.resolve("etcd"), cluster.dataDirectory(1));
      for (int start = 0; start < 2; start++) {
        assertThatThrownBy(() -> cluster.start(1))
            .isInstanceOf(EtcdMemberStartException.class)
            .hasMessageContaining(why)
            .hasMessageContaining(advice);
      }
      assertThat(cluster.dataDirectory(1).resolve("member"))
          .isDirectoryNotContaining(path -> path.getFileName().toString().startsWith("db"));
    }
  }

  private static void put(Channel channel, String key) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8("of " + key))
            .build();
    assertThat(KVGrpc.newBlockingStub(channel).put(put).hasHeader()).isTrue();
  }

  private static List<KeyValue> all(Channel channel) {
    return KVGrpc.newBlockingStub(channel).range(ALL).getKvsList();
  }
}
