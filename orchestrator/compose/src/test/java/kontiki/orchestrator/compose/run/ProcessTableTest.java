package kontiki.orchestrator.compose.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZonedDateTime;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProcessTableTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-04T12:00:00Z");
  private static final String OUTPUT =
      "0 1 0 0 366100 8640000 sh -c a\n1000 7 1 34817 50 6000 top \n";

  @Test
  void formatsTimesAndTerminals() {
    assertThat(ProcessTable.rows("web", 2, OUTPUT, NOW))
        .map(row -> String.join(" ", row))
        .containsExactly(
            "web 2 root 1 0 4 Mar03 ? 01:01:01 sh -c a",
            "web 2 1000 7 1 0 11:59 pts/1 00:00:00 top");
  }

  @Test
  void acceptsAnyOutputOfAContainer() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    List<String> pieces =
        List.of("0", " ", "\n", "-", "9999999", "99999999999999", "\u001b[2J", "\r");
    for (int round = 0; round < 2000; round++) {
      StringBuilder output = new StringBuilder(OUTPUT);
      for (int change = random.nextInt(4); change >= 0; change--) {
        int at = random.nextInt(output.length());
        output.replace(at, at + random.nextInt(3), pieces.get(random.nextInt(pieces.size())));
      }
      assertThat(ProcessTable.rows("web", 1, output.toString(), NOW))
          .allSatisfy(row ->
              assertThat(row).hasSize(10).noneMatch(cell -> cell.matches("(?s).*\\p{Cntrl}.*")));
    }
  }
}
