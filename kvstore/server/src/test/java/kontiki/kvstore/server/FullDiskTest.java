package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a disk with the member's own data, and frees it with the steps in the manual. */
class FullDiskTest {
  private static final KeyRange ALL = KeyRange.prefix("data/");
  private static final int KEYS_PER_PART = 1_000;

  private final Random random = new Random(Long.getLong("seed", 1));

  @TempDir Path directory;

  @Test
  void deletionThatDoesNotFitIsRefusedAndSucceedsInParts() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 256);
        ProcessCluster cluster = new ProcessCluster(directory, disk.path(), 1)) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1), Duration.ofMinutes(2))) {
        long lease = client.leaseGrant(3_600, 0).getID();
        fill(client, lease);
        long keys = count(client);
        var all = DeleteRangeRequest.newBuilder().setKey(ALL.key()).setRangeEnd(ALL.end());
        var txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestDeleteRange(all);
        String refusal = EtcdError.NO_SPACE_TO_DELETE.message();
        assertThatThrownBy(() -> client.delete(all.build())).hasMessageEndingWith(refusal);
        assertThatThrownBy(() -> client.txn(txn.build())).hasMessageEndingWith(refusal);
        assertThatThrownBy(() -> client.leaseRevoke(lease)).hasMessageEndingWith(refusal);
        assertThat(count(client)).isEqualTo(keys);

        while (!client
            .maintenance()
            .alarm(AlarmRequest.getDefaultInstance())
            .getAlarmsList()
            .isEmpty()) {
          System.out.printf(
              "keys=%d free_bytes=%d%n",
              count(client), Files.getFileStore(disk.path()).getUsableSpace());
          deletePart(client);
        }
        assertThat(client.put(ALL.key(), ALL.key()).hasHeader()).isTrue();
      }
    }
  }

  private static void deletePart(KvClient client) {
    var first = RangeRequest.newBuilder().setKey(ALL.key()).setRangeEnd(ALL.end());
    ByteString end =
        client
            .range(first.setKeysOnly(true).setLimit(KEYS_PER_PART).build())
            .getKvsList()
            .getLast()
            .getKey();
    client.delete(DeleteRangeRequest.newBuilder().setKey(ALL.key()).setRangeEnd(end).build());
    long revision = client.status().getHeader().getRevision();
    client.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    var _ = client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
  }

  /** Random keys are the worst case, because each part then has records in every file. */
  private void fill(KvClient client, long lease) {
    while (true) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 128; i++) {
        var put = txn.addSuccessBuilder().getRequestPutBuilder();
        put.setKey(ALL.key().concat(bytes(400))).setValue(bytes(2_000)).setLease(lease);
      }
      try {
        client.txn(txn.build());
      } catch (StatusRuntimeException e) {
        if (e.getMessage().endsWith(EtcdError.NO_SPACE.message())) {
          return;
        }
        assertThat(e).as("a slow host").hasMessageEndingWith(EtcdError.TIMEOUT.message());
      }
    }
  }

  private ByteString bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static long count(KvClient client) {
    var all = RangeRequest.newBuilder().setKey(ALL.key()).setRangeEnd(ALL.end());
    return client.range(all.setCountOnly(true).build()).getCount();
  }
}
