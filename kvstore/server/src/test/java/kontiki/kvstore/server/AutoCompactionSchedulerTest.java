package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import kontiki.kvstore.api.KvClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the auto-compaction schedule with a simulated clock, and once against a real store. */
class AutoCompactionSchedulerTest {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** A compaction, and the minute it ran, of a store that writes one revision per minute. */
  private record Compacted(long minute, long revision) {}

  @TempDir Path directory;

  @Test
  void oneHourRetentionIsSampledEverySixMinutes() {
    // Revision n + 1 is written in minute n. Expect revs[0] of etcd's window of 11 samples, six
    // minutes apart.
    assertThat(run(new CompactionRetention.Period(Duration.ofHours(1)), 200, 0))
        .startsWith(new Compacted(60, 1), new Compacted(120, 55), new Compacted(180, 115));
  }

  @Test
  void longPeriodWaitsOnceThenCompactsHourly() {
    List<Compacted> compacted = run(new CompactionRetention.Period(Duration.ofHours(3)), 400, 0);
    assertThat(compacted).extracting(Compacted::minute).containsExactly(180L, 240L, 300L, 360L);
    assertThat(compacted).allSatisfy(c -> assertThat(c.minute - c.revision).isBetween(178L, 190L));
  }

  @Test
  void revisionModeChecksEveryFiveMinutes() {
    assertThat(run(new CompactionRetention.Revisions(10), 21, 0))
        .containsExactly(new Compacted(10, 1), new Compacted(15, 6), new Compacted(20, 11));
  }

  @Test
  void onlyLeaderCompactsAndNewLeaderContinuesSchedule() {
    assertThat(run(new CompactionRetention.Period(Duration.ofHours(1)), 100, 100)).isEmpty();
    assertThat(run(new CompactionRetention.Period(Duration.ofHours(1)), 100, 80))
        .containsExactly(new Compacted(84, 19));
  }

  @Test
  void retriesRejectedCompactionAtNextSample() {
    AutoCompactionScheduler compaction =
        new AutoCompactionScheduler(new CompactionRetention.Period(Duration.ofHours(1)), 0, 1);
    long due = 0;
    for (long minute = 1; minute <= 72; minute++) {
      due +=
          compaction.poll(Duration.ofMinutes(minute).toNanos(), 1 + minute, true).isPresent()
              ? 1
              : 0;
    }
    assertThat(due).isEqualTo(3);
  }

  @Test
  void parsesFlagsLikeEtcd() {
    assertThat(CompactionRetention.parse("periodic", "0"))
        .isEqualTo(new CompactionRetention.Everything());
    assertThat(CompactionRetention.parse("periodic", "2")).isEqualTo(hours(2));
    assertThat(CompactionRetention.parse("periodic", "1h30m"))
        .isEqualTo(new CompactionRetention.Period(Duration.ofMinutes(90)));
    assertThat(CompactionRetention.parse("revision", "1000"))
        .isEqualTo(new CompactionRetention.Revisions(1000));
    assertThat(CompactionRetention.parse("revision", "1h"))
        .isEqualTo(new CompactionRetention.Everything());
    assertThatThrownBy(() -> CompactionRetention.parse("periodic", "-1"))
        .hasMessageContaining("is not a duration");
    assertThatThrownBy(() -> CompactionRetention.parse("sometimes", "1"))
        .hasMessageContaining("--auto-compaction-mode must be periodic or revision, not sometimes");
  }

  @Test
  void storeCompactsAutomatically() throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(directory, 1)
            .with(
                TestLimits.withRetention(new CompactionRetention.Period(Duration.ofSeconds(2))))) {
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        ByteString key = ByteString.copyFromUtf8("k");
        TestCluster.await(
            "a compaction",
            () -> {
              client.put(key, key);
              return cluster.server(1).node().store().state().compactRevision() > 1;
            });
      }
    }
  }

  private static CompactionRetention hours(int hours) {
    return new CompactionRetention.Period(Duration.ofHours(hours));
  }

  /**
   * @param leadsFrom the minute at which the member becomes the leader
   */
  private static List<Compacted> run(CompactionRetention retention, int minutes, int leadsFrom) {
    AutoCompactionScheduler compaction = new AutoCompactionScheduler(retention, 0, 1);
    List<Compacted> all = new ArrayList<>();
    for (Duration now = TICK; now.toMinutes() < minutes; now = now.plus(TICK)) {
      long revision = 1 + now.toMinutes();
      OptionalLong due = compaction.poll(now.toNanos(), revision, now.toMinutes() >= leadsFrom);
      if (due.isPresent()) {
        all.add(new Compacted(now.toMinutes(), due.getAsLong()));
        compaction.markCompacted(now.toNanos(), due.getAsLong());
      }
    }
    return all;
  }
}
