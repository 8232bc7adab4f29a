package kontiki.kvstore.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** See docs/development/testing-simulation.md. */
class ReplicationSimulationTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int SCHEDULES = Integer.getInteger("simulation.schedules", 1_000);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void staysSafeAndRecovers() {
    System.out.println("seed " + SEED);
    Map<String, Long> totals = new TreeMap<>();
    long seed = SEED;
    for (int i = 0; i < SCHEDULES; i++) {
      run(seed).safety.counts.forEach((name, count) -> totals.merge(name, count, Long::sum));
      // Not consecutive, so that runs with similar seeds share no schedules.
      seed = new SplittableRandom(seed).nextLong();
    }
    System.out.println(SCHEDULES + " schedules: " + totals);
    if (SCHEDULES >= 100) {
      assertThat(totals)
          .containsKeys(
              "writes",
              "reads",
              "renewals",
              "expiries",
              "watch responses",
              "restarts",
              "snapshots");
    }
  }

  @Test
  void seedReplaysExactly() {
    long[] digests = digests();
    assertThat(digests()).containsExactly(digests).doesNotHaveDuplicates();
  }

  private static long[] digests() {
    return LongStream.range(0, 50).map(i -> run(SEED + i).clock.digest()).toArray();
  }

  private static ReplicationSimulation run(long seed) {
    var simulation = new ReplicationSimulation(seed);
    try {
      simulation.run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          e.getMessage() + "; repeat with -Dseed=" + seed + " -Dsimulation.schedules=1", e);
    }
    return simulation;
  }
}
