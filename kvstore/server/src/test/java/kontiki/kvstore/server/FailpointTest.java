package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MoveLeaderRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.server.failpoint.Failpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crashes and restarts a member at each failpoint while clients write. Acknowledged writes must
 * survive, and the members must agree.
 *
 * <p>Each run tests a random third of the failpoints and prints its seed. {@code
 * -Dfailpoints.seed=N} repeats a sample, and {@code -Dtests.exhaustive} tests every failpoint.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Starts up to forty members in sequence.
class FailpointTest {
  private static final long SEED = Long.getLong("seed", 11);
  private static final long SAMPLE_SEED =
      Long.getLong("failpoints.seed", new Random().nextInt(1_000_000));
  private static final int KILLED = 137;
  private static final int MAX_HITS = 50;
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private static final List<Failpoint> WRITE_POINTS =
      List.of(
          Failpoint.RAFT_BEFORE_APPEND,
          Failpoint.RAFT_BEFORE_SAVE,
          Failpoint.RAFT_BEFORE_FOLLOWER_SEND,
          Failpoint.BEFORE_COMMIT,
          Failpoint.AFTER_COMMIT,
          Failpoint.AFTER_ACKNOWLEDGE);
  private static final List<Failpoint> HOUSEKEEPING_POINTS =
      List.of(
          Failpoint.BEFORE_FLUSH,
          Failpoint.AFTER_FLUSH,
          Failpoint.RAFT_BEFORE_PURGE,
          Failpoint.RAFT_AFTER_PURGE,
          Failpoint.COMPACT_BEFORE_COMMIT_BATCH,
          Failpoint.COMPACT_AFTER_COMMIT_BATCH);
  private static final List<Failpoint> SENDER_POINTS =
      List.of(Failpoint.SNAP_BEFORE_SEND, Failpoint.SNAP_DURING_SEND, Failpoint.SNAP_AFTER_SEND);
  private static final List<Failpoint> RECEIVER_POINTS =
      List.of(
          Failpoint.RAFT_BEFORE_SAVE_SNAP,
          Failpoint.RAFT_AFTER_SAVE_SNAP,
          Failpoint.RAFT_BEFORE_APPLY_SNAP,
          Failpoint.SNAP_DURING_SWAP,
          Failpoint.RAFT_AFTER_APPLY_SNAP);

  private static final List<Failpoint> FORCE_POINTS =
      List.of(
          Failpoint.FORCE_AFTER_MARK,
          Failpoint.FORCE_BEFORE_FLUSH,
          Failpoint.FORCE_AFTER_FLUSH,
          Failpoint.FORCE_BEFORE_SWITCH,
          Failpoint.FORCE_AFTER_SWITCH);

  @TempDir Path directory;

  private final Random random = new Random(SEED);
  private final Set<String> acknowledged = new ConcurrentSkipListSet<>();

  private ProcessCluster cluster() throws IOException, InterruptedException {
    // Truncate the log often and keep no catch-up entries.
    return new ProcessCluster(directory, 3, "--snapshot-count=100", "--snapshot-catchup-entries=0");
  }

  private static List<Failpoint> sample(List<Failpoint> points) {
    if (Boolean.getBoolean("tests.exhaustive")) {
      return points;
    }
    List<Failpoint> shuffled = new ArrayList<>(points);
    Collections.shuffle(shuffled, new SplittableRandom(SAMPLE_SEED));
    List<Failpoint> sample = shuffled.subList(0, Math.ceilDiv(points.size(), 3));
    System.out.println("-Dfailpoints.seed=" + SAMPLE_SEED + " selects " + sample);
    return sample;
  }

  @Test
  void coversEveryFailpoint() {
    assertThat(
            List.of(WRITE_POINTS, HOUSEKEEPING_POINTS, SENDER_POINTS, RECEIVER_POINTS, FORCE_POINTS)
                .stream()
                .flatMap(List::stream))
        .containsExactlyInAnyOrder(Failpoint.values());
  }

  @Test
  void writesSurviveCrashAtEachStep() throws IOException, InterruptedException {
    crashAt(sample(WRITE_POINTS), MAX_HITS);
  }

  /** Only the first start has the flag. Each later one gets one step further. */
  @Test
  void forcedClusterSurvivesCrashAtEachStep() throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 2)) {
      cluster.startAll();
      cluster.awaitServing();
      int leader = cluster.leader();
      int survivor = 3 - leader;
      try (KvClient client = cluster.client(List.of(leader), Duration.ofSeconds(20))) {
        for (int i = 0; i < 20; i++) {
          client.put(ByteString.copyFromUtf8("key" + i), ByteString.EMPTY);
        }
        cluster.killAll();
      }
      for (Failpoint point : FORCE_POINTS) {
        boolean isFirst = point == FORCE_POINTS.getFirst();
        cluster.start(survivor, point.label() + "=kill", "--force-new-cluster=" + isFirst);
        assertThat(cluster.awaitExit(survivor)).as(point.label()).isEqualTo(KILLED);
      }
      cluster.start(survivor);
      cluster.awaitServing();
      assertThat(cluster.readLog(survivor))
          .containsPattern("last_log_term=[1-9]\\d* last_log_index=[1-9]");
      try (KvClient client = cluster.client(List.of(survivor), Duration.ofSeconds(20))) {
        RangeResponse all = client.range(StoreDump.ALL);
        assertThat(all.getCount()).isEqualTo(20);
        assertThat(all.getHeader().getRevision()).isEqualTo(21);
        assertThat(
                client
                    .cluster()
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList())
            .hasSize(1);
      }
    }
  }

  @Test
  void survivesCrashAtEachHousekeepingStep() throws IOException, InterruptedException {
    crashAt(sample(HOUSEKEEPING_POINTS), 2);
  }

  @Test
  void survivesCrashWhileSendingOrReceivingCheckpoint() throws IOException, InterruptedException {
    try (ProcessCluster cluster = cluster()) {
      cluster.startAll();
      cluster.awaitServing();
      BackgroundWriters writers = new BackgroundWriters(cluster, acknowledged);
      for (Failpoint point : sample(RECEIVER_POINTS)) {
        int behind = makeMemberLag(cluster);
        cluster.start(behind, point.label() + "=kill");
        restart(cluster, behind, point, 0);
      }
      for (Failpoint point : sample(SENDER_POINTS)) {
        int behind = makeMemberLag(cluster);
        List<Integer> others = cluster.runningMembers();
        // Either member may be the leader that sends the checkpoint.
        for (int other : others) {
          cluster.failAt(other, point.label() + "=kill");
        }
        cluster.start(behind);
        TestCluster.await(
            "a crash at " + point.label(), () -> !others.stream().allMatch(cluster::isRunning));
        int sender = others.stream().filter(other -> !cluster.isRunning(other)).findFirst().get();
        cluster.failAt(others.get(0) + others.get(1) - sender, "");
        restart(cluster, sender, point, 0);
      }
      writers.stop();
      ConsistencyChecker.check(cluster, acknowledged);
    }
  }

  /** Kills a member and waits until the others have truncated their logs past its last entry. */
  private int makeMemberLag(ProcessCluster cluster) throws InterruptedException {
    int behind = 1 + random.nextInt(3);
    cluster.kill(behind);
    List<Integer> others = cluster.runningMembers();
    long newest =
        others.stream().mapToLong(other -> newestFile(cluster, other)).max().orElseThrow();
    TestCluster.await(
        "the logs to be truncated",
        () -> {
          for (int other : others) {
            makeLeader(cluster, other);
          }
          return others.stream().allMatch(other -> oldestFile(cluster, other) > newest);
        });
    return behind;
  }

  private static long oldestFile(ProcessCluster cluster, int member) {
    return firstIndexes(cluster, member).min().orElseThrow();
  }

  private static long newestFile(ProcessCluster cluster, int member) {
    return firstIndexes(cluster, member).max().orElseThrow();
  }

  /** Returns the first index of each of the member's log files. */
  private static LongStream firstIndexes(ProcessCluster cluster, int member) {
    Path groups = cluster.dataDirectory(member).resolve("member/raft");
    try (Stream<Path> group = Files.list(groups);
        Stream<Path> files = Files.list(group.findFirst().orElseThrow().resolve("current"))) {
      return LongStream.of(
          files
              .map(path -> path.getFileName().toString())
              .filter(name -> name.startsWith("log_"))
              .mapToLong(name ->
                  Long.parseLong(
                      name.replaceFirst("log_(inprogress_)?", "").replaceFirst("-.*", "")))
              .toArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void crashAt(List<Failpoint> points, int mostPasses)
      throws IOException, InterruptedException {
    try (ProcessCluster cluster = cluster()) {
      cluster.startAll();
      cluster.awaitServing();
      BackgroundWriters writers = new BackgroundWriters(cluster, acknowledged);
      for (Failpoint point : points) {
        int victim = 1 + random.nextInt(3);
        int passes = random.nextInt(mostPasses);
        cluster.failAt(victim, point.label() + "=" + passes + "*off->kill");
        TestCluster.await(
            "the exit of m" + victim + " at " + point.label(),
            () -> {
              boolean alive = cluster.isRunning(victim);
              if (alive) {
                trigger(cluster, point, victim);
              }
              return !alive;
            });
        restart(cluster, victim, point, passes);
      }
      writers.stop();
      ConsistencyChecker.check(cluster, acknowledged);
    }
  }

  private void restart(ProcessCluster cluster, int victim, Failpoint point, int passes)
      throws InterruptedException {
    assertThat(cluster.awaitExit(victim)).as(() -> cluster.readLog(victim)).isEqualTo(KILLED);
    cluster.start(victim);
    cluster.awaitServing();
    ConsistencyChecker.check(cluster, acknowledged);
    System.out.println(
        "seed="
            + SEED
            + " m"
            + victim
            + " died at "
            + point.label()
            + " after "
            + passes
            + " passes; acknowledged writes, all there: "
            + acknowledged.size());
  }

  /** Writes alone reach most failpoints. */
  private static void trigger(ProcessCluster cluster, Failpoint point, int victim) {
    switch (point) {
      case RAFT_BEFORE_APPEND -> makeLeader(cluster, victim);
      case RAFT_BEFORE_FOLLOWER_SEND -> makeLeader(cluster, 1 + victim % 3);
      // A new term starts a new file, and only whole files are deleted.
      case RAFT_BEFORE_PURGE, RAFT_AFTER_PURGE -> {
        makeLeader(cluster, 1 + victim % 3);
        makeLeader(cluster, 1 + (victim + 1) % 3);
      }
      case COMPACT_BEFORE_COMMIT_BATCH, COMPACT_AFTER_COMMIT_BATCH -> compact(cluster, victim);
      default -> {}
    }
  }

  /** Transfers leadership to the member unless it is already the leader. */
  private static void makeLeader(ProcessCluster cluster, int member) {
    try {
      long id = id(cluster, member);
      for (int other : cluster.runningMembers()) {
        try (KvClient client = cluster.client(List.of(other), DEADLINE)) {
          var status = client.status();
          if (other != member && status.getLeader() == status.getHeader().getMemberId()) {
            client.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
          }
        }
      }
    } catch (StatusRuntimeException notNow) {
      System.out.println("m" + member + " does not lead yet: " + notNow.getMessage());
    }
  }

  private static long id(ProcessCluster cluster, int member) {
    try (KvClient client = cluster.client(List.of(member), DEADLINE)) {
      return client.status().getHeader().getMemberId();
    }
  }

  private static void compact(ProcessCluster cluster, int victim) {
    try (KvClient client = cluster.client(List.of(1 + victim % 3), DEADLINE)) {
      long revision = client.range(KeyRange.single("none")).getHeader().getRevision();
      client.compact(CompactionRequest.newBuilder().setRevision(revision - 1).build());
    } catch (StatusRuntimeException notNow) {
      System.out.println("not compacted: " + notNow.getMessage());
    }
  }
}
