package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.backup.BackupUsers;
import kontiki.kvstore.api.pb.AuthEnableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthRoleGrantPermissionRequest;
import kontiki.kvstore.api.pb.AuthStatusRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.Permission;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills Debian's etcd while clients write, then migrates its directory. The result is compared with
 * etcd's own recovery of a copy, and with the acknowledged writes.
 */
@Tag("long")
class KilledEtcdTest {
  private static final int WRITERS = 4;
  private static final int WRITES = 600;
  private static final long COMPACTED = 200;

  @TempDir Path directory;

  /** The revision of the acknowledged write for each key. */
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @BeforeEach
  void installed() {
    Assumptions.assumeTrue(
        RealEtcd.isInstalled(), "etcd is not installed (etcd-server, etcd-client)");
  }

  /**
   * The database may lack the last 100 ms of writes, all writes since the last snapshot, or all
   * writes.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--bcrypt-cost=4",
        "--bcrypt-cost=4 --backend-batch-interval=1h --backend-batch-limit=1000000"
            + " --snapshot-count=250",
        "--bcrypt-cost=4 --backend-batch-interval=1h --backend-batch-limit=1000000"
      })
  void migrationKeepsAcknowledgedWrites(String flags) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      try (RealEtcd etcd = RealEtcd.start(directory, flags.split(" "))) {
        load(etcd);
      }
      Path theirs = directory.resolve("etcd");
      Path copy = directory.resolve("copy");
      copy(theirs, copy.resolve("etcd"));
      Files.move(theirs, cluster.dataDirectory(1));
      Map<String, String> files = hashes(cluster.dataDirectory(1));
      cluster.startAll();
      assertThat(hashes(cluster.dataDirectory(1))).containsAllEntriesOf(files);

      try (RealEtcd etcd = RealEtcd.start(copy);
          KvClient anonymous = cluster.client(1, "nameless")) {
        Channel ours = StoreDump.login(anonymous.channel(), "root", "toor");
        List<String> expected =
            StoreDump.of(StoreDump.login(etcd.channel(), "root", "toor"), COMPACTED);
        assertThat(StoreDump.of(ours, COMPACTED))
            .zipSatisfy(expected, (line, theirLine) -> assertThat(line).isEqualTo(theirLine));
        Map<String, Long> stored = new TreeMap<>();
        for (KeyValue kv : KVGrpc.newBlockingStub(ours).range(StoreDump.ALL).getKvsList()) {
          stored.put(kv.getKey().toStringUtf8(), kv.getModRevision());
        }
        assertThat(acknowledged).hasSizeGreaterThan(WRITES);
        assertThat(stored).containsAllEntriesOf(acknowledged);
        assertThat(StoreDump.login(anonymous.channel(), "late", "sécret")).isNotNull();
        etcd.kill();
        assertThat(
                AuthGrpc.newBlockingStub(ours)
                    .authStatus(AuthStatusRequest.getDefaultInstance())
                    .getAuthRevision())
            .isEqualTo(BackupUsers.read(copy.resolve("etcd/member/snap/db")).getRevision());
      }
    }
  }

  /** Generates load and kills etcd in the middle of it. */
  private void load(RealEtcd etcd) throws InterruptedException {
    user(etcd.channel(), "root", "toor", "root");
    assertThat(
            AuthGrpc.newBlockingStub(etcd.channel())
                .authEnable(AuthEnableRequest.getDefaultInstance())
                .hasHeader())
        .isTrue();
    Channel root = StoreDump.login(etcd.channel(), "root", "toor");
    leases(root);
    List<Thread> writers =
        IntStream.range(0, WRITERS)
            .mapToObj(writer -> Thread.ofVirtual().start(() -> write(root, writer)))
            .toList();
    TestCluster.await("writes", () -> acknowledged.size() > WRITES / 2);
    assertThat(
            KVGrpc.newBlockingStub(root)
                .compact(CompactionRequest.newBuilder().setRevision(COMPACTED).build())
                .hasHeader())
        .isTrue();
    TestCluster.await("more writes", () -> acknowledged.size() > WRITES);
    user(root, "late", "sécret", "readers");
    etcd.kill();
    for (Thread writer : writers) {
      writer.join();
    }
  }

  /** Writes until etcd is down. */
  private void write(Channel channel, int writer) {
    var kv = KVGrpc.newBlockingStub(channel);
    for (int i = 0; ; i++) {
      try {
        write(kv, writer, i);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
          return;
        }
        // etcd returns this error for requests that race with an auth change.
        assertThat(e).hasMessageContaining("revision of auth store is old");
      }
    }
  }

  /** Sends a put, or a transaction that also deletes the previous key. */
  private void write(KVGrpc.KVBlockingStub kv, int writer, int i) {
    String key = "w/" + writer + "/" + i;
    PutRequest put = put(key, i % 10 == 0 ? "v".repeat(3000) : "v" + i);
    if (i % 3 > 0) {
      acknowledged.put(key, kv.put(put).getHeader().getRevision());
      return;
    }
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(put.getKey())
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("last/" + writer, key)))
            .addFailure(RequestOp.newBuilder().setRequestPut(put("never", key)))
            .build();
    acknowledged.put(key, kv.txn(txn).getHeader().getRevision());
    String old = "w/" + writer + "/" + (i - 1);
    if (acknowledged.remove(old) != null) {
      DeleteRangeRequest delete =
          DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(old)).build();
      assertThat(kv.deleteRange(delete).getDeleted()).isEqualTo(1);
    }
  }

  private static void leases(Channel channel) {
    var leases = LeaseGrpc.newBlockingStub(channel);
    for (long id : new long[] {7, 8, 1L << 62}) {
      LeaseGrantRequest grant =
          LeaseGrantRequest.newBuilder().setID(id).setTTL(6000 + id % 10).build();
      assertThat(leases.leaseGrant(grant).getID()).isEqualTo(id);
      for (String key : List.of("leased/" + id, "moved")) {
        PutRequest put = put(key, "x").toBuilder().setLease(id).build();
        assertThat(KVGrpc.newBlockingStub(channel).put(put).hasHeader()).isTrue();
      }
    }
    assertThat(leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(8).build()).hasHeader())
        .isTrue();
  }

  private static void user(Channel channel, String name, String password, String role) {
    var auth = AuthGrpc.newBlockingStub(channel);
    KeyRange range = KeyRange.prefix("w/");
    List<Boolean> done =
        List.of(
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build()).hasHeader(),
            auth.roleGrantPermission(
                    AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(
                            Permission.newBuilder().setKey(range.key()).setRangeEnd(range.end()))
                        .build())
                .hasHeader(),
            auth.userAdd(
                    AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build())
                .hasHeader(),
            auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build())
                .hasHeader());
    assertThat(done).doesNotContain(false);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  /** Returns the hash of each of etcd's files. */
  private static Map<String, String> hashes(Path root) throws Exception {
    Map<String, String> hashes = new TreeMap<>();
    for (String directory : List.of("member/snap", "member/wal")) {
      try (Stream<Path> files = Files.list(root.resolve(directory))) {
        for (Path file : files.toList()) {
          byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
          hashes.put(root.relativize(file).toString(), HexFormat.of().formatHex(hash));
        }
      }
    }
    return hashes;
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(from)) {
      paths = walk.toList();
    }
    Files.createDirectories(to.getParent());
    for (Path path : paths) {
      Files.copy(path, to.resolve(from.relativize(path).toString()));
    }
  }
}
