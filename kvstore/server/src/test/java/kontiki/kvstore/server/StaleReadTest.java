package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.server.raft.RatisRegister;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a partitioned leader never returns a stale value for a linearizable read. */
class StaleReadTest {
  private static final int ROUNDS = 2;

  /** On a busy host the old leader may notice the partition before the read arrives. */
  private static final int ROUNDS_UNTIL_RATIS_IS_STALE = 12;

  @TempDir Path directory;

  @Test
  void partitionedLeaderNeverReturnsStaleValue() throws IOException, InterruptedException {
    try (ReplicatedRegister store = new StoreRegister(directory);
        NetworkPartition partition = new NetworkPartition()) {
      for (int round = 0; round < ROUNDS; round++) {
        assertThat(PartitionedLeaderScenario.run(store, partition, 2L * round).stale()).isEmpty();
      }
    }
  }

  /**
   * Shows that the scenario can detect stale reads: it finds them in Ratis's own linearizable
   * reads.
   */
  @Test
  @Tag("long")
  void scenarioDetectsStaleRatisReads() throws IOException, InterruptedException {
    try (ReplicatedRegister ratis = new RatisRegister(directory, TestPortAllocator.take(3));
        NetworkPartition partition = new NetworkPartition()) {
      boolean stale = false;
      for (int round = 0; !stale && round < ROUNDS_UNTIL_RATIS_IS_STALE; round++) {
        stale = !PartitionedLeaderScenario.run(ratis, partition, 2L * round).stale().isEmpty();
      }
      assertThat(stale)
          .as("Ratis' own linearizable reads must be stale here, or this scenario proves nothing")
          .isTrue();
    }
  }
}
