package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.server.raft.RaftSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that corrupted, truncated or missing files are detected and reported, and never served. */
@Tag("long")
class DamageTest {
  private static final int KEYS = 50;
  private static final int HEADER_BYTES = 8;
  private static final int SECTOR_BYTES = 512;

  @TempDir Path directory;

  @Test
  void reportsFlippedBitAnywhereInLog() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      Path log = log(cluster);
      int length = length(log);
      for (int position : new int[] {2, HEADER_BYTES, length / 2, length - 1}) {
        flipBit(log, position);
        startError(cluster, log.toString(), "is damaged", "kontiki kv member remove");
        flipBit(log, position);
      }
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void truncatesUnsyncedLogTail() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      Path log = log(cluster);
      int length = length(log);
      // The first and last sectors of a 2,000-byte entry reached the disk, but not those in
      // between.
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
        file.seek(length);
        file.write(new byte[] {(byte) 0xd0, 0x0f, 1, 2, 3});
        file.seek(length + 4L * SECTOR_BYTES);
        file.write(new byte[] {4, 5, 6});
        file.setLength(length + 100L * SECTOR_BYTES);
      }
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void rejectsTruncatedLog() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      Path log = log(cluster);
      byte[] whole = Files.readAllBytes(log);
      // Also delete the storage engine's files; with them, the log tail is not needed.
      delete(member(cluster).resolve("db"));
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
        file.setLength(length(log) - 20L);
      }
      startError(cluster, log.toString(), "is damaged");
      Files.delete(log);
      startError(cluster, log.getParent().toString(), "a file is missing or truncated");
      Files.write(log, whole);
      // All data is in the log.
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void rejectsMissingLogDirectory() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      delete(member(cluster).resolve("raft"));
      startError(cluster, member(cluster).resolve("raft").toString(), "votes are lost");
    }
  }

  @Test
  void reportsCorruptDataFiles() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      Path table = largest(member(cluster).resolve("db"), ".sst");
      byte[] whole = Files.readAllBytes(table);
      Files.write(table, Arrays.copyOf(whole, whole.length / 2));
      startError(cluster, table.getFileName().toString(), "kontiki kv member remove");
      Files.delete(table);
      startError(cluster, table.getFileName().toString(), "kontiki kv member remove");
      Files.write(table, whole);

      Path manifest = largest(member(cluster).resolve("db"), "MANIFEST-");
      flipBit(manifest, 20);
      startError(cluster, "db", "kontiki kv member remove");
      flipBit(manifest, 20);
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void flippedBitInDataStopsMemberAndIsNotServed() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      // The smallest file holds the metadata needed at startup.
      List<Path> tables = files(member(cluster).resolve("db"), ".sst");
      for (Path table : tables.subList(1, tables.size())) {
        flipBit(table, 100);
      }
      cluster.start(1);
      try (KvClient client = cluster.client(1)) {
        assertThatThrownBy(() -> client.range(KeyRange.prefix("w/")))
            .isInstanceOf(StatusRuntimeException.class);
      }
      assertThat(EtcdFatalErrorMessages.describe(cluster.awaitFault(1)))
          .contains(".sst", "kontiki kv member remove");
    }
  }

  @Test
  void leaderStopsOnCorruptionInOldLogSegment() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      int away = 3;
      cluster.stop(away);
      // Each term has its own segment file, and the newest two stay in memory.
      for (int term = 0; term < 4; term++) {
        for (int member = 1; member < away; member++) {
          cluster.stop(member);
          cluster.start(member);
        }
        cluster.awaitReady(1);
        try (KvClient client = cluster.client(1)) {
          client.put(ByteString.copyFromUtf8("w/" + term), ByteString.copyFromUtf8("v"));
        }
      }
      int leader = cluster.leader();
      // The third member may have the first entry of a second term; it requests the entries after
      // it.
      int has =
          files(cluster.dataDirectory(away), "log_").stream()
              .mapToInt(DamageTest::first)
              .max()
              .orElseThrow();
      Path next =
          files(cluster.dataDirectory(leader), "log_").stream()
              .filter(log -> first(log) > has)
              .min(Comparator.comparingInt(DamageTest::first))
              .orElseThrow();
      flipBit(next, HEADER_BYTES + 6);
      cluster.start(away);
      assertThat(EtcdFatalErrorMessages.describe(cluster.awaitFault(leader)))
          .startsWith("the log file " + next + " is damaged");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "raft-meta"})
  void reportsDamagedOrMissingMetadata(String name) throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      Path file = largest(member(cluster), name).resolveSibling(name);
      byte[] whole = Files.readAllBytes(file);
      flipBit(file, Files.readString(file).indexOf(name.equals("CURRENT") ? "0" : "term"));
      startError(cluster, file.getParent().toString(), "kontiki kv member remove");
      Files.delete(file);
      startError(cluster, file.getParent().toString(), "kontiki kv member remove");
      Files.write(file, whole);
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void ignoresDamagedWatermark() throws IOException, InterruptedException {
    try (TestCluster cluster = stoppedStoreWithKeys()) {
      flipBit(member(cluster).resolve("reached"), 0);
      assertServesAllKeys(cluster);
    }
  }

  @Test
  void damagedLeaderSendsNoCheckpointAndIsReplaced() throws IOException, InterruptedException {
    RaftSettings raft = RaftSettings.DEFAULT;
    // The log is purged only by a defragmentation, and then as far as possible.
    raft =
        new RaftSettings(
            raft.heartbeat(),
            raft.election(),
            raft.firstElection(),
            raft.maxEntryBytes(),
            raft.flushEntries(),
            0);
    try (TestCluster cluster = new TestCluster(directory, 3).with(raft)) {
      cluster.startAll();
      cluster.stop(3);
      int leader = cluster.leader();
      int healthy = 3 - leader;
      try (KvClient client = cluster.client(leader)) {
        // More than one segment.
        putKeys(client, 100_000);
        var _ = client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
      }
      TestCluster.await("a purge of the log", () -> cluster.firstLogIndex(leader) > KEYS / 2);
      long id = cluster.server(leader).role().self();
      flipBit(largest(cluster.dataDirectory(leader), "MANIFEST"), 20);
      cluster.start(3);
      assertThat(EtcdFatalErrorMessages.describe(cluster.awaitFault(leader)))
          .contains("MANIFEST", "kontiki kv member remove");
      cluster.stop(leader);
      long applied = cluster.server(healthy).node().appliedIndex();
      TestCluster.await("m3 to catch up", () -> cluster.server(3).node().appliedIndex() >= applied);
      cluster.awaitReady(3);

      var requests = new MemberRequests(cluster, healthy);
      requests.remove(id);
      cluster.wipe(leader);
      requests.addAndStart(leader, false);
      for (int member : cluster.running()) {
        try (KvClient client = cluster.client(member)) {
          assertThat(client.range(KeyRange.prefix("w/")).getKvsList())
              .hasSize(KEYS)
              .allMatch(entry -> entry.getValue().equals(value(100_000)));
        }
      }
    }
  }

  /** Each term starts a new segment file; make its creation fail. */
  @Test
  void memberStopsWhenLogCannotBeWritten() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      int leader = cluster.leader();
      int victim = leader % 3 + 1;
      Path log = files(cluster.dataDirectory(victim), "log_inprogress_").getFirst();
      for (int first = 0; first < 1_000; first++) {
        Path next = log.resolveSibling("log_inprogress_" + first);
        if (!Files.exists(next)) {
          Files.createSymbolicLink(next, directory.resolve("missing/file"));
        }
      }
      cluster.stop(leader);
      assertThat(cluster.awaitFault(victim)).hasStackTraceContaining("NoSuchFileException");
    }
  }

  @Test
  void processExitsWithOneLineError() throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
      cluster.startAll();
      cluster.awaitServing();
      cluster.killAll();
      Path log = largest(directory.resolve("m1"), "log_");
      flipBit(log, HEADER_BYTES + 3);
      cluster.start(1);
      assertThat(cluster.awaitExit(1)).isEqualTo(1);
      List<String> lines = Files.readAllLines(cluster.log(1));
      assertThat(lines.getLast()).startsWith("error: the log file " + log + " is damaged");
    }
  }

  /** Creates a stopped single-member store with some keys. */
  private TestCluster stoppedStoreWithKeys() throws IOException, InterruptedException {
    TestCluster cluster = TestCluster.started(directory, 1);
    try (KvClient client = cluster.client(1)) {
      putKeys(client, 200);
    }
    cluster.stop(1);
    return cluster;
  }

  private static void putKeys(KvClient client, int valueBytes) {
    for (int i = 0; i < KEYS; i++) {
      client.put(ByteString.copyFromUtf8("w/" + i), value(valueBytes));
    }
  }

  private static ByteString value(int bytes) {
    return ByteString.copyFromUtf8("v".repeat(bytes));
  }

  private static void assertServesAllKeys(TestCluster cluster) throws InterruptedException {
    cluster.start(1);
    cluster.awaitReady(1);
    try (KvClient client = cluster.client(1)) {
      assertThat(client.range(KeyRange.prefix("w/")).getCount()).isEqualTo(KEYS);
    }
    cluster.stop(1);
  }

  private static void startError(TestCluster cluster, String... output) {
    assertThatThrownBy(() -> cluster.start(1))
        .isInstanceOf(EtcdMemberStartException.class)
        .message()
        .contains(output)
        .doesNotContain("\n");
  }

  private static Path member(TestCluster cluster) {
    return cluster.dataDirectory(1).resolve("member");
  }

  private static Path log(TestCluster cluster) throws IOException {
    return largest(member(cluster).resolve("raft"), "log_");
  }

  private static Path largest(Path below, String name) throws IOException {
    return files(below, name).getLast();
  }

  /** Sorted by size, smallest first. */
  private static List<Path> files(Path below, String name) throws IOException {
    try (Stream<Path> walk = Files.walk(below)) {
      return walk.filter(path -> path.getFileName().toString().contains(name))
          .sorted(Comparator.comparingLong(path -> path.toFile().length()))
          .toList();
    }
  }

  /**
   * Returns the first index of a log file named like {@code log_5-7} or {@code log_inprogress_5}.
   */
  private static int first(Path log) {
    String name = log.getFileName().toString();
    return Integer.parseInt(name.substring(name.lastIndexOf('_') + 1).split("-")[0]);
  }

  /** A clean shutdown leaves no zero padding after the last entry. */
  private static int length(Path file) throws IOException {
    return Math.toIntExact(Files.size(file));
  }

  private static void flipBit(Path file, int position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int before = bytes.read();
      bytes.seek(position);
      bytes.write(before ^ 4);
    }
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> walk = Files.walk(tree)) {
      for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
