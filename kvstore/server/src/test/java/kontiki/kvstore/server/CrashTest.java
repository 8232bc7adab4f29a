package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills member processes while clients write. */
@Tag("long")
class CrashTest {
  /** Maximum failover time. Detecting the failure by missed heartbeats alone would take longer. */
  private static final Duration FAILOVER = Duration.ofSeconds(3);

  @TempDir Path directory;

  @Test
  void losesNoAcknowledgedWriteWhenLeaderThenAllMembersAreKilled()
      throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 3, "--election-timeout=5000")) {
      cluster.startAll();
      cluster.awaitServing();
      Set<String> acknowledged = new ConcurrentSkipListSet<>();
      int leader = cluster.leader();
      BackgroundWriters writers = new BackgroundWriters(cluster, acknowledged);
      TestCluster.await("writes", () -> acknowledged.size() > 300);

      long killedAt = System.nanoTime();
      cluster.kill(leader);
      long servedAt = writers.awaitWriteBegunAfter(killedAt);
      Duration outage = Duration.ofNanos(servedAt - killedAt);
      int before = acknowledged.size();
      TestCluster.await("more writes", () -> acknowledged.size() > before + 300);
      writers.stop();
      System.out.println("served again " + outage.toMillis() + " ms after kill -9 of the leader");
      assertThat(outage).isLessThan(FAILOVER);
      ConsistencyChecker.check(cluster, acknowledged);

      cluster.killAll();
      cluster.startAll();
      cluster.awaitServing();
      ConsistencyChecker.check(cluster, acknowledged);
    }
  }
}
