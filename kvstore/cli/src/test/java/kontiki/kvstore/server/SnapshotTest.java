package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.SnapshotResponse;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that etcd's tools can verify and restore a snapshot of this store, and that etcd runs on
 * the result.
 */
@Tag("long")
class SnapshotTest {
  private static final long LEASE = 77;
  private static final int KEYS = 700;
  private static final long COMPACTED = 600;

  @TempDir Path directory;

  @Test
  void etcdRestoresSnapshot() throws IOException, InterruptedException {
    Assumptions.assumeTrue(
        RealEtcd.isInstalled() && Etcdctl.isInstalled(),
        "etcd and etcdctl are not installed (etcd-server, etcd-client)");
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      history(client);
      Etcdctl etcdctl = new Etcdctl(cluster.endpoints(), cluster.pki());
      String saved = directory.resolve("etcdctl.db").toString();
      assertThat(etcdctl.run("snapshot", "save", saved)).contains("Snapshot saved at " + saved);
      // The same steps as 'kontiki kv snapshot save'.
      Path own = directory.resolve("snapshot.db");
      SnapshotDownloader.download(client.channel(), own, (_, _) -> {});
      String file = own.toString();
      long revision = client.range(KeyRange.all()).getHeader().getRevision();
      assertThat(etcdctl.run("snapshot", "status", file, "-w", "json"))
          .contains("\"revision\":" + revision);
      assertThat(
              etcdctl.run(
                  "snapshot", "restore", file, "--data-dir", directory.resolve("etcd").toString()))
          .doesNotContain("Error");
      try (RealEtcd etcd = RealEtcd.start(directory)) {
        for (long at : new long[] {0, revision - 1, revision - 5}) {
          RangeResponse theirs = KVGrpc.newBlockingStub(etcd.channel()).range(at(at));
          assertThat(theirs.getKvsList()).isEqualTo(client.range(at(at)).getKvsList());
        }
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(etcd.channel()).range(at(COMPACTED - 1)))
            .hasMessageContaining("compacted");
        assertThat(KVGrpc.newBlockingStub(etcd.channel()).range(at(COMPACTED)).getKvsList())
            .isEqualTo(client.range(at(COMPACTED)).getKvsList());
        HashKVRequest hash = HashKVRequest.newBuilder().setRevision(revision).build();
        assertThat(MaintenanceGrpc.newBlockingStub(etcd.channel()).hashKV(hash).getHash())
            .isEqualTo(client.maintenance().hashKV(hash).getHash());
        LeaseTimeToLiveResponse lease =
            LeaseGrpc.newBlockingStub(etcd.channel())
                .leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
        assertThat(lease.getGrantedTTL()).isEqualTo(6000);
        assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8("leased"));
      }
    }
  }

  @Test
  void clientDisconnectLeavesNoFile() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      client.put(ByteString.copyFromUtf8("large"), ByteString.copyFrom(new byte[1_000_000]));
      Path files = directory.resolve("m1/member/snapshots");
      // Requests more snapshots in sequence than the concurrency limit allows, so each must release
      // its slot.
      for (int i = 0; i < 5; i++) {
        Context.CancellableContext call = Context.current().withCancellation();
        Context before = call.attach();
        try {
          Iterator<SnapshotResponse> stream =
              MaintenanceGrpc.newBlockingStub(client.channel())
                  .withDeadlineAfter(60, TimeUnit.SECONDS)
                  .snapshot(SnapshotRequest.getDefaultInstance());
          assertThat(stream.next().getBlob().size()).isEqualTo(32 << 10);
        } finally {
          call.detach(before);
          call.cancel(null);
        }
        TestCluster.await("the file to be deleted", () -> hasNoSnapshot(files));
      }
    }
  }

  private static RangeRequest at(long revision) {
    return RangeRequest.newBuilder()
        .setKey(KeyRange.all().key())
        .setRangeEnd(KeyRange.all().end())
        .setRevision(revision)
        .build();
  }

  private static boolean hasNoSnapshot(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.allMatch(file -> file.endsWith(MemberRelease.FILE));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Writes several leaf pages, values larger than a page, deletes, a lease and a compaction. */
  private static void history(KvClient client) {
    for (int i = 0; i < KEYS; i++) {
      client.put(
          ByteString.copyFromUtf8("k/%04d".formatted(i % 500)),
          ByteString.copyFrom(new byte[i % 7 == 0 ? 20_000 : 300]));
    }
    var kv = KVGrpc.newBlockingStub(client.channel());
    DeleteRangeRequest some =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k/0100"))
            .setRangeEnd(ByteString.copyFromUtf8("k/0150"))
            .build();
    assertThat(kv.deleteRange(some).getDeleted()).isEqualTo(50);
    assertThat(
            kv.compact(CompactionRequest.newBuilder().setRevision(COMPACTED).build()).hasHeader())
        .isTrue();
    assertThat(
            LeaseGrpc.newBlockingStub(client.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(6000).build())
                .getID())
        .isEqualTo(LEASE);
    PutRequest leased =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("leased")).setLease(LEASE).build();
    assertThat(kv.put(leased).hasHeader()).isTrue();
    for (int i = 0; i < 10; i++) {
      client.put(ByteString.copyFromUtf8("k/0120"), ByteString.copyFromUtf8("again " + i));
    }
  }
}
