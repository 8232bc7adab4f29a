package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests --wal-dir. */
class WalDirectoryFlagTest {
  private static final String MEMBER = FlagCluster.member(1, "http://127.0.0.1:$4");
  private static final String WITH_WAL = MEMBER + "--wal-dir $DIR/wal ";

  @TempDir Path directory;
  private FlagCluster cluster;
  private Path member;
  private Path log;
  private Path wal;

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new FlagCluster(directory);
    member = directory.resolve("m1/member");
    log = member.resolve("raft");
    wal = directory.resolve("wal");
  }

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  void keepsLogInWalDirectoryAndNeverStartsWithoutIt() throws Exception {
    assertThat(addKey(WITH_WAL)).isEqualTo(1);
    assertThat(segments(wal)).isPositive();
    assertThat(segments(member)).isZero();
    assertThatThrownBy(() -> cluster.start(MEMBER)).hasMessageContaining("--wal-dir is not set");
    Files.move(wal, directory.resolve("moved"));
    assertThatThrownBy(() -> cluster.start(WITH_WAL)).hasMessageContaining("does not have it");
    assertThat(addKey(MEMBER + "--wal-dir $DIR/moved --force-new-cluster")).isEqualTo(2);
    assertThat(segments(member)).isZero();

    Path old = log.toRealPath();
    TestCluster.wipe(directory.resolve("m1"));
    assertThat(addKey(MEMBER + "--wal-dir $DIR/moved")).isEqualTo(1);
    assertThat(segments(old)).isPositive();
  }

  @Test
  void movesExistingLogOnceWalDirectoryExists() throws Exception {
    assertThat(addKey(MEMBER)).isEqualTo(1);
    assertThatThrownBy(() -> cluster.start(MEMBER + "--wal-dir $DIR/m1/member/wal"))
        .hasMessageContaining("it is inside");
    assertThatThrownBy(() -> cluster.start(WITH_WAL)).hasMessageContaining("it does not exist");
    assertThat(addKey(MEMBER)).isEqualTo(2);
    Files.createDirectory(wal);
    // Only the log has the keys now.
    TestCluster.wipe(member.resolve("db"));
    assertThat(addKey(WITH_WAL)).isEqualTo(3);
    assertThat(segments(member)).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void finishesInterruptedMove(int steps) throws IOException {
    Files.writeString(Files.createDirectories(log).resolve("log_1"), "whole");
    Path copy = Files.createDirectories(wal).resolve("raft-" + UUID.randomUUID());
    Files.createSymbolicLink(member.resolve("raft.new"), copy);
    if (steps >= 1) {
      Files.writeString(Files.createDirectory(copy).resolve("log_1"), steps == 1 ? "wh" : "whole");
    }
    if (steps >= 2) {
      Files.move(log, member.resolve("raft.old"));
    }
    if (steps >= 3) {
      Files.move(member.resolve("raft.new"), log);
    }
    new RaftLogDirectory(member).prepare(wal);
    assertThat(log.resolve("log_1")).hasContent("whole");
    assertThat(member.toFile().list()).containsExactly("raft");
    assertThat(segments(wal)).isEqualTo(1);
  }

  @Test
  void migratesEtcdThatRanWithFlag() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "etcd is not installed (etcd-server)");
    addKeyToEtcd();
    assertThat(addKey(WITH_WAL)).isEqualTo(2);
    assertThat(segments(wal)).isPositive();
    addKeyToEtcd();
    assertThatThrownBy(() -> cluster.start(WITH_WAL))
        .hasMessageContaining("has run on it again")
        .hasMessageContaining(wal + "/*.wal");
  }

  private void addKeyToEtcd() throws Exception {
    try (RealEtcd etcd =
        RealEtcd.start(directory, "--data-dir=" + directory.resolve("m1"), "--wal-dir=" + wal)) {
      var _ =
          KVGrpc.newBlockingStub(etcd.channel())
              .put(PutRequest.newBuilder().setKey(newKey()).build());
      etcd.kill();
    }
  }

  /** Runs the member for one put, and returns its number of keys. */
  private long addKey(String flags) throws InterruptedException {
    cluster.startAll(flags);
    try (KvClient client = cluster.client(1)) {
      client.put(newKey(), ByteString.EMPTY);
      return client.range(KeyRange.all()).getCount();
    } finally {
      cluster.stopAll();
    }
  }

  private static ByteString newKey() {
    return ByteString.copyFromUtf8(UUID.randomUUID().toString());
  }

  private static long segments(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.getFileName().toString().startsWith("log_")).count();
    }
  }
}
