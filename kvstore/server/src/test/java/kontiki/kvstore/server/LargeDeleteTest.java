package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes more keys in one entry than the member's heap of 256 MB could hold, while watched. */
@Tag("long")
class LargeDeleteTest {
  private static final int KEYS = 500_000;
  private static final int KEYS_PER_TXN = 1_000;
  private static final KeyRange RANGE = KeyRange.prefix("large/");

  @TempDir Path directory;

  /** Completes with the number of events in the first revision. */
  private record EventCount(CompletableFuture<Integer> count) implements WatchListener {
    @Override
    public void onEvents(List<Event> events, long revision) {
      count.complete(events.size());
    }

    @Override
    public void onCompacted(long revision) {
      count.completeExceptionally(new AssertionError("compacted at " + revision));
    }

    @Override
    public void onEnd(Status status) {
      count.completeExceptionally(status.asException());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void memberDeletesAllKeysAndDeliversTheEvents(boolean byLease)
      throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 1, "--max-txn-ops=1000")) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1), Duration.ofMinutes(2))) {
        long lease = client.leaseGrant(3_600, 0).getID();
        long revision = load(client, byLease ? lease : 0);
        var watch =
            WatchCreateRequest.newBuilder()
                .setKey(RANGE.key())
                .setRangeEnd(RANGE.end())
                .setStartRevision(revision + 1)
                .setPrevKv(byLease);
        EventCount events = new EventCount(new CompletableFuture<>());
        try (KvWatch _ = client.watch(watch.build(), events)) {
          // The request times out if a busy host takes too long, but the entry is still applied.
          var _ = CompletableFuture.runAsync(() -> delete(client, byLease ? lease : 0));
          assertThat(events.count.join()).isEqualTo(KEYS);
        }
        cluster.kill(1);
        cluster.start(1);
        cluster.awaitServing();
        var count = RangeRequest.newBuilder().setKey(RANGE.key()).setRangeEnd(RANGE.end());
        assertThat(client.range(count.setCountOnly(true).build()).getCount()).isZero();
        assertThat(client.range(count.setRevision(revision).build()).getCount()).isEqualTo(KEYS);
      }
    }
  }

  private static void delete(KvClient client, long lease) {
    if (lease == 0) {
      client.delete(
          DeleteRangeRequest.newBuilder().setKey(RANGE.key()).setRangeEnd(RANGE.end()).build());
    } else {
      client.leaseRevoke(lease);
    }
  }

  private static long load(KvClient client, long lease) {
    long revision = 0;
    for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int key = first; key < first + KEYS_PER_TXN; key++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFromUtf8("large/%054d".formatted(key)))
            .setLease(lease);
      }
      revision = client.txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }
}
