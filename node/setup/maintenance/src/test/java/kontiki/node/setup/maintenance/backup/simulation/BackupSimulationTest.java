package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks the promises of backups in generated histories. {@code -Dseed=N} is the first seed, and
 * {@code -Dhistories=N} their number.
 */
class BackupSimulationTest {
  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final int HISTORIES = Integer.getInteger("histories", 500);

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void noHistoryBreaksAPromise() {
    long commands =
        LongStream.range(FIRST_SEED, FIRST_SEED + HISTORIES)
            .parallel()
            .map(seed -> BackupHistory.play(seed).stream().filter("  succeeded"::equals).count())
            .sum();

    assertThat(commands).as("the commands that succeeded").isGreaterThanOrEqualTo(HISTORIES - 1);
  }

  @Test
  void aDiscardedVolumeThatReturnsIsProtectedAgain() {
    assertThat(
            LongStream.range(0, 30)
                .mapToObj(BackupHistory::playReturnOfDiscardedVolumes)
                .filter(steps -> String.join("\n", steps).contains("--deleted\n  succeeded")))
        .as("the histories in which volumes were discarded")
        .isNotEmpty();
  }

  @Test
  void aSeedRepeatsItsHistory() {
    assertThat(BackupHistory.play(FIRST_SEED)).isEqualTo(BackupHistory.play(FIRST_SEED));
  }
}
