package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.peer.StallingProxy;
import kontiki.kvstore.server.raft.health.HealthProblem;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a healthy majority serves without an unhealthy leader, and only then replaces it. */
@Tag("long")
class UnhealthyMemberTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void leaderWithFrozenDiskGivesWayAndRecovers() throws Exception {
    try (SmallDisk disk = SmallDisk.ext4(directory.resolve("m1"), 256);
        TestCluster cluster = TestCluster.started(directory, 3);
        KvClient client = cluster.client(2)) {
      cluster.moveLeader(1);
      try (Closeable _ = disk.freeze()) {
        TestCluster.await("a write", () -> tryPut(client));
        assertThat(cluster.server(1).role().isLeader()).isFalse();
        awaitProblem(cluster, HealthProblem.SLOW_DISK);
        assertThat(cluster.get(1, "/health")).startsWith("503 ").contains("its disk is stalled");
        assertThat(cluster.get(1, "/metrics"))
            .contains("kontiki_datastore_member_unhealthy{reason=\"SLOW_DISK\"} 1");
        assertThat(cluster.get(1, "/livez")).startsWith("200 ");
      }
      awaitRecovery(cluster);
    }
  }

  /** Without a leader, streams that require one are closed, and their clients move on. */
  @Test
  void followerWithFrozenDiskReportsNoLeader() throws Exception {
    try (SmallDisk disk = SmallDisk.ext4(directory.resolve("m1"), 256);
        TestCluster cluster = TestCluster.started(directory, 3);
        KvClient client = cluster.client(2)) {
      cluster.moveLeader(2);
      try (Closeable _ = disk.freeze()) {
        TestCluster.await("a write", () -> tryPut(client));
        awaitProblem(cluster, HealthProblem.SLOW_DISK);
        TestCluster.await("no leader", () -> !cluster.server(1).role().hasLeader());
      }
      awaitRecovery(cluster);
    }
  }

  @Test
  void leaderWithFullDiskGivesWayAndCannotBeElectedUntilItHasSpace() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("m1"), 64);
        TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(NetworkPartition.SLOW_FAILURE_DETECTION).startAll();
      cluster.moveLeader(1);
      Path filler = disk.fill(6 << 20);
      awaitProblem(cluster, HealthProblem.FULL_DISK);
      TestCluster.await("another leader", () -> hasOtherLeader(cluster));
      try (KvClient client = cluster.client(1)) {
        client.put(KEY, KEY);
        assertThat(client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
            .isEmpty();
      }
      var leader = cluster.server(cluster.leader()).node().members();
      long full = cluster.server(1).role().self();
      assertThatThrownBy(() -> leader.transferLeadership(full, Duration.ofSeconds(2)).join())
          .isInstanceOf(CompletionException.class);
      Files.delete(filler);
      awaitRecovery(cluster);
    }
  }

  @Test
  void memberThatCannotStoreANewTermExitsAndStartsAgain() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("m1"), 64);
        TestCluster cluster = TestCluster.started(directory, 3)) {
      cluster.moveLeader(2);
      Path filler = disk.fill(0);
      cluster.moveLeader(3);
      assertThat(cluster.awaitFault(1)).hasStackTraceContaining("No space left");
      cluster.stop(1);
      Files.delete(filler);

      cluster.start(1);
      // A leader would not resend entries that the member had wrongly acknowledged.
      long committed = cluster.server(3).node().store().state().appliedIndex();
      TestCluster.await(
          "the entries", () -> cluster.server(1).node().reads().hasApplied(committed));
    }
  }

  @Test
  void leaderThatOthersCannotConnectToGivesWay() throws Exception {
    List<Integer> ports = TestPortAllocator.take(3);
    String direct = "127.0.0.1:" + ports.getFirst();
    try (StallingProxy proxy = new StallingProxy(ports.getFirst());
        TestCluster cluster =
            new TestCluster(directory, 3, ports, url -> url.replace(direct, proxy.address()))) {
      proxy.open();
      cluster.startAll();
      cluster.moveLeader(1);
      proxy.dropData();
      try (KvClient client = cluster.client(2)) {
        TestCluster.await("a write", () -> tryPut(client));
      }
      awaitProblem(cluster, HealthProblem.UNREACHABLE);
    }
  }

  @Test
  void leaderThatCannotSendIsReplaced() throws Exception {
    String point = "PeerTransport.received";
    try (TestCluster cluster = TestCluster.started(directory, 3);
        KvClient client = cluster.client(2)) {
      cluster.moveLeader(1);
      String leader = Long.toHexString(cluster.server(1).role().self());
      CodeInjectionForTesting.put(
          point,
          (_, sender, _) -> {
            if (sender.toString().equals(leader)) {
              throw new IllegalStateException("lost in transit");
            }
            return false;
          });
      TestCluster.await("a write", () -> tryPut(client));
      assertThat(hasOtherLeader(cluster)).isTrue();
    } finally {
      CodeInjectionForTesting.remove(point);
    }
  }

  /** Failpoints apply to all members of this process. */
  @Test
  void equallySlowMembersKeepTheirLeader() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(NetworkPartition.SLOW_FAILURE_DETECTION).startAll();
      int leader = cluster.leader();
      long term = cluster.server(leader).role().term();
      try (KvClient client = cluster.client(leader)) {
        for (int member : cluster.running()) {
          cluster.server(member).node().reads().barrier().join();
        }
        Failpoints.arm("beforeCommit=3*sleep(5000)");
        TestCluster.await("a write", () -> tryPut(client));
        Failpoints.arm("raftBeforeSave=sleep(600)");
        for (int i = 0; i < 8; i++) {
          client.put(KEY, KEY);
        }
      } finally {
        Failpoints.arm("raftBeforeSave=off");
      }
      assertThat(cluster.server(leader).role().term()).isEqualTo(term);
      assertThat(cluster.get(leader, "/readyz")).startsWith("200 ");
    }
  }

  @Test
  void leaderWithCrawlingDiskOrStuckApplyGivesWay() throws Exception {
    try (ProcessCluster cluster = new ProcessCluster(directory, 3, "--election-timeout=3000")) {
      cluster.startAll();
      cluster.awaitServing();
      assertGivesWay(cluster, "raftBeforeSave=sleep(1500)", HealthProblem.SLOW_DISK);
      assertGivesWay(cluster, "beforeCommit=sleep(999999)", HealthProblem.SLOW_APPLY);
    }
  }

  @Test
  void onlyMemberStaysLeaderThroughAPause() throws Exception {
    try (ProcessCluster cluster = new ProcessCluster(directory, 1, "--election-timeout=500")) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1), TestCluster.TIMEOUT)) {
        long term = client.status().getRaftTerm();
        cluster.freeze(1);
        assertHolds(() -> cluster.isRunning(1));
        cluster.resume(1);
        assertHolds(() -> client.put(KEY, KEY).getHeader().getRaftTerm() == term);
      }
    }
  }

  private static void assertGivesWay(ProcessCluster cluster, String failpoint, HealthProblem why)
      throws Exception {
    int leader = cluster.leader();
    try (KvClient client = cluster.client(List.of(leader % 3 + 1), Duration.ofSeconds(10))) {
      long id = client.status().getLeader();
      cluster.failAt(leader, failpoint);
      TestCluster.await(
          "a write under another leader",
          () -> tryPut(client) && client.status().getLeader() != id);
    }
    String reason = "giving up the leadership: " + why.description();
    TestCluster.await("the reason in the log", () -> cluster.readLog(leader).contains(reason));
    cluster.failAt(leader, "");
  }

  /** Checks the condition for several election timeouts. */
  private static void assertHolds(BooleanSupplier condition) {
    Awaitility.await()
        .during(Duration.ofSeconds(3))
        .atMost(TestCluster.TIMEOUT)
        .failFast(() -> !condition.getAsBoolean())
        .until(condition::getAsBoolean);
  }

  private static void awaitProblem(TestCluster cluster, HealthProblem problem)
      throws InterruptedException {
    String expected = "503 [-]member_health failed: " + problem.description();
    TestCluster.await(expected, () -> cluster.server(1).node().health().problem() == problem);
    TestCluster.await(expected, () -> cluster.get(1, "/readyz").startsWith(expected));
  }

  private static void awaitRecovery(TestCluster cluster) throws InterruptedException {
    TestCluster.await("readiness", () -> cluster.get(1, "/readyz").startsWith("200 "));
    cluster.moveLeader(1);
    try (KvClient client = cluster.client(1)) {
      client.put(KEY, KEY);
    }
  }

  private static boolean hasOtherLeader(TestCluster cluster) {
    return cluster.server(2).role().isLeader() || cluster.server(3).role().isLeader();
  }

  private static boolean tryPut(KvClient client) {
    try {
      client.put(KEY, KEY);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
