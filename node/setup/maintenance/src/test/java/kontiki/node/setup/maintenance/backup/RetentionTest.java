package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionTest {
  @ParameterizedTest
  @CsvSource({"5, 100, ''", "2, 100, a", "5, 50, a", "5, 49, ab", "5, 1, ab", "1, 100, ab"})
  void localSnapshotsExpireByNumberAndBudgetButNeverTheNewest(int keep, long budget, String gone) {
    List<LocalSnapshots.Snapshot> snapshots =
        List.of(
            new LocalSnapshots.Snapshot("a", Path.of("a"), 10),
            new LocalSnapshots.Snapshot("b", Path.of("b"), 20),
            new LocalSnapshots.Snapshot("c", Path.of("c"), 30));

    assertThat(
            LocalSnapshots.expired(snapshots, keep, budget).stream()
                .map(LocalSnapshots.Snapshot::id)
                .collect(Collectors.joining()))
        .isEqualTo(gone);
  }

  @Test
  void aNewBackupIsTheNewestEvenAfterTheClockWasSetBack() {
    Instant now = Instant.parse("2026-01-31T03:00:00Z");

    assertThat(BackupIds.next(List.of("20260130-030000"), now)).isEqualTo("20260131-030000");
    assertThat(BackupIds.next(List.of("20261231-235959"), now)).isEqualTo("20270101-000000");
  }

  @ParameterizedTest
  @CsvSource({"daily, 7", "0 0 30 2 *, 7", "@daily, 0"})
  void refusesAScheduleThatWouldKeepNothing(String cron, int keep) {
    assertThatThrownBy(() -> new BackupSettings.Schedule(cron, keep))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
