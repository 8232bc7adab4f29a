package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.HashKVResponse;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.cli.KvCommand;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import kontiki.kvstore.mvcc.Checksum;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests offline hashing and defragmentation of snapshots and data directories. */
@Tag("long")
class OfflineMaintenanceTest {
  private static final int KEYS = 40;

  @TempDir Path directory;

  @Test
  void snapshotHashMatchesLiveMemberHash() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "Debian's etcd is not installed");
    try (RealEtcd etcd = RealEtcd.start(directory);
        TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      assertMatchesLiveHashes(etcd.channel(), "etcd");
      assertMatchesLiveHashes(client.channel(), "ours");
      List<HashKVResponse> served = hashes(client.channel());
      Path data = cluster.dataDirectory(1);
      assertThatThrownBy(() -> OfflineMaintenance.checksum(data, 0))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("is in use by another process");
      cluster.stop(1);
      for (HashKVResponse hash : served) {
        Checksum checksum = OfflineMaintenance.checksum(data, hash.getHashRevision());
        assertThat(checksum.history()).isEqualTo(hash.getHash());
        assertThat(checksum.compactRevision()).isEqualTo(hash.getCompactRevision());
      }
    }
  }

  @Test
  void defragmentReleasesSpaceAndKeepsData() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      List<ByteString> last = new ArrayList<>();
      try (KvClient client = cluster.client(1)) {
        for (int i = 0; i < 100; i++) {
          byte[] value = new byte[50_000];
          random.nextBytes(value);
          client.put(key(i % 2), ByteString.copyFrom(value));
          last.add(ByteString.copyFrom(value));
        }
        client.compact(
            CompactionRequest.newBuilder()
                .setRevision(client.status().getHeader().getRevision())
                .build());
      }
      cluster.stop(1);
      Path data = cluster.dataDirectory(1);
      OfflineMaintenance.defragment(data);
      assertThat(bytes(data.resolve("member/db"))).isLessThan(1_000_000);
      cluster.start(1);
      cluster.awaitReady(1);
      try (KvClient client = cluster.client(1)) {
        assertThat(client.range(KeyRange.prefix("k/")).getKvsList())
            .extracting(kv -> kv.getValue())
            .containsExactly(last.get(98), last.get(99));
      }
    }
    assertThatThrownBy(() -> OfflineMaintenance.defragment(directory))
        .hasMessageContaining("is not the data directory of a member");
  }

  /**
   * Covers the latest and earlier revisions, with and without compaction, and with no keys left.
   */
  private void assertMatchesLiveHashes(Channel channel, String name) throws Exception {
    var kv = KVGrpc.newBlockingStub(channel);
    for (int i = 0; i < KEYS; i++) {
      PutRequest put = PutRequest.newBuilder().setKey(key(i % 7)).setValue(key(i)).build();
      assertThat(kv.put(put).hasHeader()).isTrue();
    }
    DeleteRangeRequest one = DeleteRangeRequest.newBuilder().setKey(key(3)).build();
    assertThat(kv.deleteRange(one).getDeleted()).isEqualTo(1);
    compare(channel, name + "1");
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(KEYS - 5).setPhysical(true).build();
    assertThat(kv.compact(compaction).hasHeader()).isTrue();
    compare(channel, name + "2");
    DeleteRangeRequest rest =
        DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(9)).build();
    assertThat(kv.deleteRange(rest).getDeleted()).isEqualTo(6);
    compare(channel, name + "3");
  }

  private void compare(Channel channel, String name) throws Exception {
    Path file = directory.resolve(name + ".db");
    SnapshotDownloader.download(channel, file, (_, _) -> {});
    for (HashKVResponse hash : hashes(channel)) {
      assertThat(hashKv(file, "--rev", String.valueOf(hash.getHashRevision()), "-w", "json"))
          .isEqualTo(
              "{\"hash\":%d,\"hashRevision\":%d,\"compactRevision\":%d}\n"
                  .formatted(
                      Integer.toUnsignedLong(hash.getHash()),
                      hash.getHashRevision(),
                      hash.getCompactRevision()));
    }
    HashKVResponse newest = hashes(channel).getFirst();
    assertThat(hashKv(file))
        .isEqualTo(
            "%s, %d, %d\n"
                .formatted(
                    Integer.toUnsignedString(newest.getHash()),
                    newest.getHashRevision(),
                    newest.getCompactRevision()));
  }

  /** etcd 3.4 does not report the revision of a hash. */
  private static List<HashKVResponse> hashes(Channel channel) {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    long newest = maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHeader().getRevision();
    return Stream.of(newest, newest - 1, newest - 4)
        .map(revision ->
            maintenance.hashKV(HashKVRequest.newBuilder().setRevision(revision).build()).toBuilder()
                .setHashRevision(revision)
                .build())
        .toList();
  }

  private static String hashKv(Path file, String... flags) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<String> arguments = new ArrayList<>(List.of("hashkv", file.toString()));
    arguments.addAll(List.of(flags));
    String[] words = arguments.toArray(String[]::new);
    KvCommand kv = new KvCommand(InputStream.nullInputStream(), out);
    assertThat(new CommandLine(kv.spec(words)).execute(words)).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k/" + number);
  }

  private static long bytes(Path below) throws IOException {
    try (Stream<Path> files = Files.walk(below)) {
      return files.filter(Files::isRegularFile).mapToLong(path -> path.toFile().length()).sum();
    }
  }
}
