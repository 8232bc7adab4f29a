package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.StatusResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leader hands over, and a member responds, before it exits on SIGTERM. */
@Tag("long")
class GracefulShutdownTest {
  @TempDir Path directory;

  /** A frozen member keeps its connection open, so it looks like a possible successor. */
  @Test
  void leaderHandsOverToMemberThatResponds() throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 5, "--election-timeout=5000")) {
      cluster.startAll();
      cluster.awaitServing();
      int leader = cluster.leader();
      List<Integer> followers = cluster.runningMembers().stream().filter(m -> m != leader).toList();
      int witness = followers.getLast();
      long term = status(cluster, witness).getRaftTerm();
      cluster.freeze(followers.getFirst());

      cluster.terminate(leader);

      StatusResponse after = status(cluster, witness);
      assertThat(after.getRaftTerm()).isEqualTo(term + 1);
      assertThat(cluster.readLog(leader))
          .contains("leadership transferred")
          .doesNotContain("leadership transfer failed");
    }
  }

  @Test
  void respondsToSlowRequestInProgress() throws IOException, InterruptedException {
    try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1), Duration.ofSeconds(20))) {
        ByteString key = ByteString.copyFromUtf8("k");
        cluster.failAt(1, "beforeCommit=1*sleep(1500)");
        Runnable writeUntilDelayed =
            () -> {
              while (!isDelayed(cluster)) {
                client.put(key, key);
              }
            };
        var writes = CompletableFuture.runAsync(writeUntilDelayed, Thread.ofVirtual()::start);
        TestCluster.await("a delayed write", () -> isDelayed(cluster));

        cluster.terminate(1);

        assertThat(writes).succeedsWithin(TestCluster.TIMEOUT);
      }
    }
  }

  private static boolean isDelayed(ProcessCluster cluster) {
    return cluster.readLog(1).contains("failpoint beforeCommit sleeping");
  }

  private static StatusResponse status(ProcessCluster cluster, int member) {
    try (KvClient client = cluster.client(List.of(member), Duration.ofSeconds(20))) {
      client.range(KeyRange.single("k"));
      return client.status();
    }
  }
}
