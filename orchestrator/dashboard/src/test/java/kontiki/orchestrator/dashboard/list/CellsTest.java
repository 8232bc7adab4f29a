package kontiki.orchestrator.dashboard.list;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import kontiki.orchestrator.api.table.HumanDuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CellsTest {
  private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
  private static final long SEED = 37;

  private static ElapsedCell parse(String text, @Nullable Instant exact) {
    return Objects.requireNonNull(ElapsedCell.parse(text, exact, NOW));
  }

  @Test
  void agesGrowAsTheApiServerWouldPrintThem() {
    Random random = new Random(SEED);
    for (int i = 0; i < 5_000; i++) {
      Duration age = Duration.ofSeconds(random.nextLong(1L << random.nextInt(1, 30)));
      Duration later = Duration.ofSeconds(random.nextLong(1L << random.nextInt(1, 20)));
      String printed = HumanDuration.of(age);
      String seed = "seed " + SEED + ", age " + age;

      assertThat(parse(printed, NOW.minus(age)).text(NOW.plus(later)))
          .as(seed)
          .isEqualTo(HumanDuration.of(age.plus(later)));
      assertThat(parse(printed, null).text(NOW)).as(seed).isEqualTo(printed);
    }
  }

  @Test
  void restartsGrowAndAWrongClockIsIgnored() {
    assertThat(parse("3 (5m ago)", null).text(NOW.plusSeconds(61))).isEqualTo("3 (6m1s ago)");
    assertThat(parse("10s", NOW.plusSeconds(600)).text(NOW.plusSeconds(5))).isEqualTo("15s");
    assertThat(parse("10s", NOW.minusSeconds(600)).text(NOW.plusSeconds(5))).isEqualTo("15s");
    assertThat(ElapsedCell.parse("<unknown>", NOW, NOW)).isNull();
    assertThat(ElapsedCell.parse("2026-06-01T00:00:00Z", NOW, NOW)).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Data | -1,2,10,<none>
          Capacity | 500m,1,900Mi,1G,1Gi,1Ti
          Ready | 0/1,1/10,1/2,2/2,10/10
          Duration | 45s,5m,5m30s,11m,3h,2d
          Name | node-2,Node-3,node-10,web
          IP | 10.0.0.9,10.0.0.10,10.1.0.1
          Age | 9s,2m,100m,3h,400d,3y
          Restarts | 0,2 (9h ago),3,10 (1s ago)
          """)
  void sortsByValue(String column, String cells) {
    List<String> expected = List.of(cells.split(","));
    List<String> sorted = new ArrayList<>(expected.reversed());
    sorted.sort(
        Comparator.comparing(text -> {
          boolean grows = column.equals("Age") || text.endsWith("ago)");
          return SortKey.of(column, grows ? parse(text, null) : text, NOW);
        }));
    assertThat(sorted).isEqualTo(expected);
  }
}
