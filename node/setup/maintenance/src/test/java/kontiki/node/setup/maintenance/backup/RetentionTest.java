package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.orchestrator.client.Json;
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

  private static Entry entry(String id, int failures, String scope) {
    return new Entry(id, id, "", 0, 0, failures, true, BackupScope.parse(scope));
  }

  private static List<Entry> remaining(List<Entry> entries, BackupSettings.Schedule schedule) {
    SortedMap<String, Manifest> manifests = new TreeMap<>();
    for (Entry each : entries) {
      manifests.put(
          each.id(),
          new Manifest(
              1, each.id(), Map.of(), List.of(), List.of(), List.of(), List.of(), null, null));
    }
    var catalog = new BackupCatalog(entries, manifests, new TreeMap<>(), List.of());
    return catalog.without(catalog.expired(schedule, Set.of())).entries();
  }

  @Test
  void keepsTheLastCompleteBackupOfEachDayWeekAndMonth() {
    var schedule = new BackupSettings.Schedule("@daily", 1, new RetentionTiers(2, 3, 4));
    List<Entry> entries = new ArrayList<>();
    // Two backups a day, with a cleanup after each. Those of the last day of November fail.
    for (int half = 0; half < 2 * 135; half++) {
      Instant time = Instant.parse("2026-09-01T03:00:00Z").plus(Duration.ofHours(12L * half));
      String id = BackupIds.next(List.of(), time);
      entries.add(entry(id, id.startsWith("20261130") ? 1 : 0, ""));
      entries = new ArrayList<>(remaining(entries, schedule));
    }

    assertThat(entries.stream().map(Entry::id))
        .containsExactly(
            "20261031-150000",
            "20261129-150000",
            "20261231-150000",
            "20270103-150000",
            "20270110-150000",
            "20270112-150000",
            "20270113-150000");
  }

  @Test
  void aBackupOfOneNamespaceDisplacesNoFullOneAndExpiresWithThem() {
    var schedule = new BackupSettings.Schedule("@daily", 2);
    List<Entry> entries =
        List.of(
            entry("20270101-030000", 0, ""),
            entry("20270101-120000", 0, "shop"),
            entry("20270102-030000", 0, ""),
            entry("20270102-120000", 0, "shop"),
            entry("20270102-130000", 0, "shop/db"),
            entry("20270103-030000", 0, ""));

    assertThat(remaining(entries.subList(0, 5), schedule)).isEqualTo(entries.subList(0, 5));
    assertThat(remaining(entries, schedule)).isEqualTo(entries.subList(2, 6));
  }

  @Test
  void readsTheSchedulesOfEarlierReleases() {
    byte[] json = "{\"cron\":\"@daily\",\"keep\":3}".getBytes(StandardCharsets.UTF_8);
    assertThat(Json.read(json, BackupSettings.Schedule.class))
        .isEqualTo(new BackupSettings.Schedule("@daily", 3));
  }
}
