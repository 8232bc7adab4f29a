package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.backup.Chain;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserAddResponse;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.cli.KvCommand;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that the backup of a running store reproduces the store's state at every revision. */
@Tag("long")
class BackupTest {
  private static final String[] SMALL = {
    "--segment-bytes=6000", "--base-bytes=40000", "--keep=1000"
  };
  private static final long LEASE = 4711;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(KeyRange.all().key())
          .setRangeEnd(KeyRange.all().end())
          .build();

  @TempDir Path directory;

  @Test
  void backsUpKontikiStore() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory.resolve("store"), 1);
        KvClient client = cluster.client(1)) {
      assertSurvivesKills(cluster, cluster.endpoint(1).toString(), client.channel());
    }
  }

  @Test
  void backsUpEtcd() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "etcd is not installed (etcd-server)");
    try (TestCluster names = new TestCluster(directory.resolve("store"), 1);
        RealEtcd etcd = RealEtcd.startSecure(directory, names)) {
      assertSurvivesKills(names, etcd.endpoint(), etcd.channel());
    }
  }

  private void assertSurvivesKills(TestCluster names, String endpoint, Channel store)
      throws Exception {
    long seed = new Random().nextLong();
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    Backup backup = new Backup(directory.resolve("backup"));
    long revision = write(store, random, 50);
    for (int round = 0; round < 3; round++) {
      try (BackupProcess process = BackupProcess.start(directory, names.pki(), endpoint, SMALL)) {
        process.awaitRevision(backup, revision);
        revision = write(store, random, 150);
        process.awaitRevision(backup, revision - random.nextInt(100));
        process.kill();
      }
      revision = write(store, random, 20);
    }
    try (BackupProcess last =
        BackupProcess.start(directory, names.pki(), endpoint, "--once", SMALL[0], SMALL[2])) {
      assertThat(last.awaitExit()).as(last::output).isZero();
      assertThat(last.output()).as("a successful backup prints nothing").isEmpty();
    }
    assertThat(backup.newest().revision()).isEqualTo(revision);
    assertThat(backup.chains()).as("the size limit triggers new snapshots").hasSizeGreaterThan(1);
    for (Chain chain : backup.chains()) {
      assertThat(chain.read((_, _) -> {}).cutOff()).isFalse();
    }
    TreeSet<Long> some = new TreeSet<>(List.of(revision));
    while (some.size() < 4) {
      some.add(random.nextLong(2, revision));
    }
    for (long targetRevision : some) {
      assertRestored(targetRevision, store, "--to-revision=" + targetRevision, "--keep-revision");
    }
  }

  private void assertRestored(long targetRevision, Channel store, String... flags)
      throws Exception {
    try (TestCluster restored =
        new TestCluster(directory.resolve("restored-" + targetRevision), 1)) {
      assertThat(RestoreTest.restore(restored, 1, directory.resolve("backup"), flags))
          .contains("restored the state of revision " + targetRevision);
      restored.startAll();
      try (KvClient client = restored.client(1)) {
        var then =
            KVGrpc.newBlockingStub(store)
                .range(ALL.toBuilder().setRevision(targetRevision).build());
        var now = client.range(ALL);
        assertThat(now.getKvsList()).isEqualTo(then.getKvsList());
        assertThat(now.getHeader().getRevision()).isEqualTo(targetRevision);
        HashKVRequest history = HashKVRequest.newBuilder().setRevision(targetRevision).build();
        assertThat(client.maintenance().hashKV(history).getHash())
            .as("every version up to revision %d", targetRevision)
            .isEqualTo(MaintenanceGrpc.newBlockingStub(store).hashKV(history).getHash());
      }
    }
  }

  /** Writes puts, transactions, range deletes and leased keys, and returns the last revision. */
  private static long write(Channel store, Random random, int count) {
    var kv = KVGrpc.newBlockingStub(store);
    var leases = LeaseGrpc.newBlockingStub(store);
    for (int i = 0; i < count; i++) {
      switch (random.nextInt(10)) {
        case 0 -> {
          ByteString from = key(random);
          kv.deleteRange(
              DeleteRangeRequest.newBuilder()
                  .setKey(from)
                  .setRangeEnd(from.concat(bytes("9")))
                  .build());
        }
        case 1, 2 -> {
          TxnRequest.Builder txn = TxnRequest.newBuilder();
          for (int n = random.nextInt(6); n >= 0; n--) {
            txn.addSuccess(
                RequestOp.newBuilder().setRequestPut(put(random).setKey(bytes("t/" + n))));
          }
          kv.txn(
              txn.addSuccess(
                      RequestOp.newBuilder()
                          .setRequestDeleteRange(
                              DeleteRangeRequest.newBuilder().setKey(key(random))))
                  .build());
        }
        case 3 -> {
          long lease =
              leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(6000).build()).getID();
          kv.put(put(random).setLease(lease).build());
        }
        default -> {
          kv.put(put(random).build());
        }
      }
    }
    return kv.range(RangeRequest.newBuilder().setKey(bytes("x")).build()).getHeader().getRevision();
  }

  private static PutRequest.Builder put(Random random) {
    return PutRequest.newBuilder()
        .setKey(key(random))
        .setValue(bytes(Long.toHexString(random.nextLong()).repeat(1 + random.nextInt(8))));
  }

  private static ByteString key(Random random) {
    return bytes("k/" + random.nextInt(60));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Covers a time between two changes, a lease granted after the snapshot, and a compaction. */
  @Test
  void handlesTimestampsLeasesAndCompaction() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory.resolve("store"), 1);
        KvClient client = cluster.client(1)) {
      Backup backup = new Backup(directory.resolve("backup"));
      String endpoint = cluster.endpoint(1).toString();
      long wrong;
      Instant before;
      try (BackupProcess process = BackupProcess.start(directory, cluster.pki(), endpoint)) {
        process.awaitRevision(backup, 1);
        assertThat(client.leaseGrant(5000, LEASE).getID()).isEqualTo(LEASE);
        PutRequest leased = PutRequest.newBuilder().setKey(bytes("a")).setLease(LEASE).build();
        long good = client.put(leased).getHeader().getRevision();
        process.awaitRevision(backup, good);
        before = Instant.now();
        TestCluster.await("time to be recorded", () -> lastRecordedTime(backup).isAfter(before));
        wrong =
            client
                .delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")).build())
                .getHeader()
                .getRevision();
        process.awaitRevision(backup, wrong);
        assertThat(process.stop()).isZero();
      }
      long last = write(client.channel(), new Random(1), 30);
      assertThat(
              client.compact(CompactionRequest.newBuilder().setRevision(last).build()).hasHeader())
          .isTrue();
      try (BackupProcess process =
          BackupProcess.start(directory, cluster.pki(), endpoint, "--once")) {
        assertThat(process.awaitExit()).isZero();
        assertThat(process.output())
            .contains("revisions " + (wrong + 1) + " to " + last + " are missing: the store had");
      }
      assertThat(backup.chains()).hasSize(2);
      assertThat(backup.newest().revision()).isEqualTo(last);
      assertStateBefore(before, "restored");
      assertThat(runBackupCommand("changes", "a"))
          .contains(wrong + " ")
          .contains(" DELETE \"a\"\n0");
      assertThat(runBackupCommand("list")).endsWith("\n0").hasLineCount(4);
      assertThat(runBackupCommand("verify"))
          .contains("valid from revision 1 to " + wrong)
          .endsWith("\n0");
      Path changes = backup.chains().getFirst().directory().resolve("changes-000001");
      byte[] content = Files.readAllBytes(changes);
      content[content.length - 1] ^= 1;
      Files.write(changes, content);
      assertThat(runBackupCommand("verify"))
          .contains("changes-000001 is damaged at byte")
          .contains("can be restored")
          .endsWith("\n1");
      assertStateBefore(before, "restored-before-damage");
    }
  }

  /** User changes produce no watch events and no revisions. */
  @Test
  void restoresUsersAsOfTargetTime() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory.resolve("store"), 1);
        KvClient client = cluster.client(1)) {
      Backup backup = new Backup(directory.resolve("backup"));
      var auth = AuthGrpc.newBlockingStub(client.channel());
      Instant before;
      try (BackupProcess process =
          BackupProcess.start(directory, cluster.pki(), cluster.endpoint(1).toString())) {
        process.awaitRevision(backup, client.put(bytes("a"), bytes("1")).getHeader().getRevision());
        assertThat(add(auth, "ann").hasHeader()).isTrue();
        TestCluster.await("ann to be recorded", () -> users(backup).equals(List.of("ann")));
        before = Instant.now();
        TestCluster.await("time to pass", () -> lastRecordedTime(backup).isAfter(before));
        assertThat(add(auth, "bob").hasHeader()).isTrue();
        AuthUserDeleteRequest ann = AuthUserDeleteRequest.newBuilder().setName("ann").build();
        assertThat(auth.userDelete(ann).hasHeader()).isTrue();
        TestCluster.await("bob to be recorded", () -> users(backup).equals(List.of("bob")));
        assertThat(process.stop()).isZero();
      }
      assertThat(backup.chains()).as("auth changes need no new snapshot").hasSize(1);
      assertThat(restoredUsers("then", "--to-time=" + before)).containsExactly("ann");
      assertThat(restoredUsers("now")).containsExactly("bob");
    }
  }

  /** The restore warns if the user changes at the target time are unknown. */
  @Test
  void warnsAboutMissingUserChanges() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory.resolve("store"), 1);
        KvClient client = cluster.client(1)) {
      Backup backup = new Backup(directory.resolve("backup"));
      var auth = AuthGrpc.newBlockingStub(client.channel());
      backUpOnce(cluster);
      Instant lastRecorded = lastRecordedTime(backup);
      assertThat(add(auth, "ann").hasHeader()).isTrue();
      TestCluster.await(
          "time to pass while the backup is stopped",
          () -> Instant.now().isAfter(lastRecorded.plusSeconds(4)));
      backUpOnce(cluster);
      assertThat(users(backup)).containsExactly("ann");
      assertThat(restore("unheard", "--to-time=" + lastRecorded.plusSeconds(1)))
          .contains("warning: users and roles changed between ")
          .contains("restored as they were before");
      assertThat(restore("heard", "--to-time=" + lastRecorded)).doesNotContain("warning");
      assertThat(restore("newest")).doesNotContain("warning");

      Path changes = backup.chains().getLast().directory().resolve("changes-000001");
      byte[] content = Files.readAllBytes(changes);
      content[content.length - 1] ^= 1;
      Files.write(changes, content);
      assertThat(restore("damaged"))
          .contains("warning: " + changes + " is damaged at byte ")
          .contains("later changes to them are missing");
    }
  }

  private void backUpOnce(TestCluster cluster) throws Exception {
    try (BackupProcess process =
        BackupProcess.start(directory, cluster.pki(), cluster.endpoint(1).toString(), "--once")) {
      assertThat(process.awaitExit()).as(process::output).isZero();
    }
  }

  private String restore(String name, String... flags) throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve(name), 1)) {
      return RestoreTest.restore(restored, 1, directory.resolve("backup"), flags);
    }
  }

  private static AuthUserAddResponse add(AuthGrpc.AuthBlockingStub auth, String name) {
    return auth.userAdd(
        AuthUserAddRequest.newBuilder().setName(name).setPassword(name + "'s").build());
  }

  /** Returns the users in the last recorded auth change. */
  private static List<String> users(Backup backup) {
    List<String> names = new ArrayList<>();
    try {
      backup
          .chains()
          .getLast()
          .read((record, _) -> {
            if (record.hasAuth()) {
              names.clear();
              record.getAuth().getUsersList().stream()
                  .map(user -> user.getName().toStringUtf8())
                  .forEach(names::add);
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return names;
  }

  /** Restores the backup and returns the users of the restored store. */
  private List<String> restoredUsers(String name, String... flags) throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve(name), 1)) {
      assertThat(RestoreTest.restore(restored, 1, directory.resolve("backup"), flags))
          .contains("restored the state of revision ");
      restored.startAll();
      try (KvClient client = restored.client(1)) {
        var auth = AuthGrpc.newBlockingStub(client.channel());
        return auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
      }
    }
  }

  /** Runs a backup subcommand and returns its output followed by its exit code. */
  private String runBackupCommand(String command, String... more) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<String> arguments = new ArrayList<>(List.of("backup", command));
    arguments.add(directory.resolve("backup").toString());
    arguments.addAll(List.of(more));
    KvCommand kv = new KvCommand(InputStream.nullInputStream(), out);
    int code =
        new CommandLine(kv.spec("backup"))
            .setExecutionExceptionHandler((_, _, _) -> 1)
            .execute(arguments.toArray(String[]::new));
    return out.toString(StandardCharsets.UTF_8) + code;
  }

  private static Instant lastRecordedTime(Backup backup) {
    try {
      return Instant.ofEpochMilli(backup.chains().getLast().read((_, _) -> {}).timeMillis());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertStateBefore(Instant time, String name) throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve(name), 1)) {
      assertThat(RestoreTest.restore(restored, 1, directory.resolve("backup"), "--to-time=" + time))
          .contains("restored the state of revision ");
      restored.startAll();
      try (KvClient client = restored.client(1)) {
        assertThat(client.range(ALL).getKvsList())
            .singleElement()
            .satisfies(kv -> assertThat(kv.getKey()).isEqualTo(bytes("a")));
        assertThat(client.range(ALL).getHeader().getRevision()).isGreaterThan(1_000_000_000L);
        var lease =
            LeaseGrpc.newBlockingStub(client.channel())
                .leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
        assertThat(lease.getGrantedTTL()).isEqualTo(5000);
        assertThat(lease.getKeysList()).containsExactly(bytes("a"));
      }
    }
  }
}
