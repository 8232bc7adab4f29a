package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.MoveLeaderRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.raft.RaftSettings;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a member that has fallen behind the truncated log fetches a snapshot from another
 * member.
 */
@Tag("long")
class SnapshotCatchUpTest {
  private static final RaftSettings SHORT_LOG =
      new RaftSettings(
          RaftSettings.DEFAULT.heartbeat(),
          RaftSettings.DEFAULT.election(),
          RaftSettings.DEFAULT.firstElection(),
          1 << 20,
          20,
          0);

  private static final int KEYS = 121;

  private static final RangeRequest COUNT =
      RangeRequest.newBuilder()
          .setKey(KeyRange.prefix("n/").key())
          .setRangeEnd(KeyRange.prefix("n/").end())
          .setSerializable(true)
          .setCountOnly(true)
          .build();

  private static final String INSTALL = "RaftServerImpl.installSnapshot";

  @TempDir Path directory;

  @Test
  void memberBehindTruncatedLogCatchesUp() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(SHORT_LOG)) {
      int away = makeFollowerLag(cluster);
      int present = 1 + away % 3;
      try (KvClient client = cluster.client(present)) {
        AtomicBoolean twoAtOnce = slowInstallations();
        cluster.start(away);
        cluster.awaitReady(away);
        CodeInjectionForTesting.put(INSTALL, (_, _, _) -> false);
        assertThat(twoAtOnce).as("Ratis writes its configuration without a lock").isFalse();
        try (KvClient back = cluster.client(away)) {
          TestCluster.await("the snapshot", () -> back.range(COUNT).getCount() == KEYS);
          BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
          try (var watch =
              back.watch(
                  WatchCreateRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("after"))
                      .setStartRevision(2)
                      .build(),
                  new Revisions(seen))) {
            long revision =
                client
                    .put(ByteString.copyFromUtf8("after"), ByteString.EMPTY)
                    .getHeader()
                    .getRevision();
            assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo(revision);
            assertThat(watch).isNotNull();
            HashKVRequest hash = HashKVRequest.newBuilder().setRevision(revision).build();
            assertThat(back.maintenance().hashKV(hash).getHash())
                .isEqualTo(client.maintenance().hashKV(hash).getHash());
          }
        }
      }
    }
  }

  @Test
  void readerOfOldStateDoesNotDamageOldOrNewState() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(SHORT_LOG)) {
      int away = makeFollowerLag(cluster);
      CountDownLatch reading = new CountDownLatch(1);
      CodeInjectionForTesting.put(INSTALL, (_, _, _) -> await(reading));
      cluster.start(away);
      try (StoreView old = cluster.server(away).node().store().view()) {
        reading.countDown();
        awaitState(cluster, away);
        assertThat(old.range(COUNT).getCount()).isOne();
      }
      awaitState(cluster, away);
      Path member = cluster.dataDirectory(away).resolve("member");
      TestCluster.await("the old database to be deleted", () -> states(member).size() == 1);
      cluster.stop(away);
      cluster.start(away);
      awaitState(cluster, away);
    }
  }

  @Test
  void logIsRetainedWhileMemberFetchesSnapshot() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(SHORT_LOG)) {
      int away = makeFollowerLag(cluster);
      List<Integer> others = cluster.running();
      Failpoints.arm("snapDuringSend=sleep(100)");
      AtomicBoolean enough = new AtomicBoolean();
      Thread load = Thread.ofVirtual().start(() -> fill(cluster, others.getFirst(), enough::get));
      try {
        cluster.start(away);
      } finally {
        enough.set(true);
        load.join();
        Failpoints.arm("snapDuringSend=off");
      }
      awaitState(cluster, away);
      Path member = cluster.dataDirectory(away).resolve("member");
      TestCluster.await("the old database to be deleted", () -> states(member).size() == 1);
      assertThat(states(member))
          .as("one snapshot is enough: any other member may be the leader by then")
          .containsExactly("db.1");
    }
  }

  /** The next leader's log goes back far enough that it has no need to offer a snapshot. */
  @Test
  void memberRecoversWhenLeaderFailsAfterSnapshotFetch() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(SHORT_LOG).start(1);
      cluster.with(RaftSettings.DEFAULT).start(2);
      cluster.start(3);
      for (int member = 1; member <= 3; member++) {
        cluster.awaitReady(member);
      }
      makeLeader(cluster, 1);
      try (KvClient client = cluster.client(1)) {
        put(client, 0);
        cluster.stop(3);
        for (int i = 1; i < KEYS; i++) {
          put(client, i);
        }
      }
      int[] left = {45};
      fill(cluster, 1, () -> left[0]-- == 0);
      TestCluster.await("the leader's log to be truncated", () -> cluster.firstLogIndex(1) > 5);
      AtomicInteger offers = new AtomicInteger();
      CodeInjectionForTesting.put(
          INSTALL,
          (_, _, _) -> {
            if (offers.getAndIncrement() > 0) {
              throw new IllegalStateException("lost in transit");
            }
            return false;
          });
      cluster.start(3);
      Path fetched = cluster.dataDirectory(3).resolve("member/db.incoming/CURRENT");
      Path offered = cluster.dataDirectory(1).resolve("member/checkpoints");
      TestCluster.await(
          "the snapshot to be fetched",
          () ->
              Files.exists(fetched) && Objects.requireNonNull(offered.toFile().list()).length == 0);
      cluster.stop(1);
      CodeInjectionForTesting.put(INSTALL, (_, _, _) -> false);
      awaitState(cluster, 3);
    }
  }

  private static void makeLeader(TestCluster cluster, int member) throws InterruptedException {
    int leader = cluster.leader();
    if (leader != member) {
      try (KvClient client = cluster.client(leader)) {
        long target = cluster.server(member).role().self();
        client.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
      }
    }
    TestCluster.await("the leader", () -> cluster.server(member).role().isLeader());
  }

  /** Stops a follower and truncates the others' logs past its last entry. */
  private static int makeFollowerLag(TestCluster cluster) throws InterruptedException {
    cluster.startAll();
    int away = 1 + cluster.leader() % 3;
    int present = 1 + away % 3;
    try (KvClient client = cluster.client(present);
        KvClient follower = cluster.client(away)) {
      put(client, 0);
      TestCluster.await("one key in the old database", () -> follower.range(COUNT).getCount() == 1);
      cluster.stop(away);
      for (int i = 1; i < KEYS; i++) {
        put(client, i);
      }
    }
    // Only whole log segments are removed, so this fills more than one.
    int[] left = {45};
    fill(cluster, present, () -> left[0]-- == 0);
    for (int other : cluster.running()) {
      TestCluster.await("the log to be truncated", () -> cluster.firstLogIndex(other) > 5);
    }
    return away;
  }

  private static void fill(TestCluster cluster, int member, BooleanSupplier enough) {
    ByteString large = ByteString.copyFrom(new byte[900_000]);
    try (KvClient client = cluster.client(member)) {
      while (!enough.getAsBoolean()) {
        client.put(ByteString.copyFromUtf8("large"), large);
      }
    }
  }

  private static void awaitState(TestCluster cluster, int member) throws InterruptedException {
    try (KvClient client = cluster.client(member)) {
      TestCluster.await("the snapshot", () -> client.range(COUNT).getCount() == KEYS);
    }
  }

  /** Returns the member's state directories. */
  private static List<String> states(Path member) {
    String[] names = member.toFile().list((_, name) -> name.matches("db(\\.\\d+)?"));
    return names == null ? List.of() : List.of(names);
  }

  private static boolean await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Makes the leader retry before its first request completes; true once two are being handled. */
  private static AtomicBoolean slowInstallations() {
    AtomicBoolean twoAtOnce = new AtomicBoolean();
    Semaphore free = new Semaphore(1);
    CountDownLatch second = new CountDownLatch(1);
    CodeInjectionForTesting.put(
        INSTALL,
        (_, _, _) -> {
          if (!free.tryAcquire()) {
            twoAtOnce.set(true);
            second.countDown();
            return false;
          }
          try {
            Duration response = SHORT_LOG.peerLimits().response().multipliedBy(2);
            second.await(response.toMillis(), TimeUnit.MILLISECONDS);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            second.countDown();
            free.release();
          }
          return false;
        });
    return twoAtOnce;
  }

  private static void put(KvClient client, int i) {
    client.put(ByteString.copyFromUtf8("n/" + i), ByteString.copyFromUtf8("v"));
  }

  private record Revisions(BlockingQueue<Long> seen) implements WatchListener {
    @Override
    public void onEvents(List<Event> events, long revision) {
      events.forEach(event -> seen.add(event.getKv().getModRevision()));
    }

    @Override
    public void onCompacted(long compactRevision) {
      seen.add(-compactRevision);
    }

    @Override
    public void onEnd(Status reason) {
      seen.add(0L);
    }
  }
}
