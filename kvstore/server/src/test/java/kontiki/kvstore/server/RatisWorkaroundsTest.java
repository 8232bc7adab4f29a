package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.kvstore.api.KvClient;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests what Kontiki assumes about Ratis beyond its documented interfaces. */
class RatisWorkaroundsTest {
  @TempDir Path directory;

  @Test
  void workaroundsWereCheckedForThisVersion() {
    assertThat(RaftServer.class.getProtectionDomain().getCodeSource().getLocation().getPath())
        .as("check each item of docs/decisions/0055-ratis-workarounds.md with the new version")
        .endsWith("-3.3.0.jar");
  }

  @Test
  void busyThreadsHaveReadableNames() throws Exception {
    try (TestCluster _ = TestCluster.started(directory, 2)) {
      assertThat(Thread.getAllStackTraces().keySet())
          .extracting(Thread::getName)
          .contains("raft-log", "raft-commit", "raft-apply", "raft-heartbeat");
    }
  }

  /** Stalls a follower inside an append, while the other two members change the leader. */
  @Test
  @Tag("long")
  void noVoteOrAppendOvertakesAnAppend() throws Exception {
    List<String> calls = List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote");
    AtomicInteger entered = new AtomicInteger();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    try (TestCluster cluster =
        new TestCluster(directory, 3).with(NetworkPartition.SLOW_FAILURE_DETECTION)) {
      cluster.startAll();
      int leader = cluster.leader();
      int next = leader % 3 + 1;
      String stalled = Long.toHexString(cluster.server(next % 3 + 1).role().self());
      for (String call : calls) {
        CodeInjectionForTesting.put(
            call,
            (local, _, _) ->
                stalled.equals(local.toString())
                    && entered.incrementAndGet() == 1
                    && resumed.join());
      }
      try (KvClient client = cluster.client(next)) {
        TestCluster.await("a stalled append", () -> entered.get() > 0);
        cluster
            .server(leader)
            .node()
            .members()
            .transferLeadership(cluster.server(next).role().self(), TestCluster.TIMEOUT)
            .join();
        client.put(ByteString.copyFromUtf8("k"), ByteString.EMPTY);
        assertThat(entered).hasValue(1);
      } finally {
        calls.forEach(CodeInjectionForTesting::remove);
        resumed.complete(false);
      }
    }
  }

  /** Ratis's own timer is sometimes first, so this partitions leaders until it is not. */
  @Test
  @Tag("long")
  void followerCampaignsInNameOfUnreachableLeader() throws Exception {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger("kontiki.kvstore.server.raft");
    logger.addAppender(log);
    try (StoreRegister register = new StoreRegister(directory);
        NetworkPartition partition = new NetworkPartition()) {
      for (int round = 0; round < 10 && !hasCampaigned(log); round++) {
        assertThat(PartitionedLeaderScenario.run(register, partition, 2L * round).stale())
            .isEmpty();
      }
      assertThat(hasCampaigned(log)).isTrue();
    } finally {
      logger.detachAppender(log);
    }
  }

  private static boolean hasCampaigned(ListAppender<ILoggingEvent> log) {
    return log.list.stream()
        .anyMatch(event -> event.getFormattedMessage().endsWith("started=true"));
  }
}
