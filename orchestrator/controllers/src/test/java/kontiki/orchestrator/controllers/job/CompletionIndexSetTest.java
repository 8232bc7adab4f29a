package kontiki.orchestrator.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionIndexSetTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1,3-5,7|1,3-5,7|5",
        "0,1|0,1|2",
        "0,1,2|0-2|3",
        "8-12|8,9|2",
        "x,5-3,-1,4|4|1",
        "12|''|0"
      })
  void parsesStatusFormat(String text, String kept, int size) {
    CompletionIndexSet ranges = CompletionIndexSet.parse(text, 10);
    assertThat(ranges).hasToString(kept);
    assertThat(ranges.size()).isEqualTo(size);
  }

  @Test
  void formatsLargeIndexes() {
    assertThat(CompletionIndexSet.parse("5000,70000-70001", 100_000))
        .hasToString("5000,70000,70001");
  }

  @Test
  void behavesAsSet() {
    long seed = 5;
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      TreeSet<Integer> set = new TreeSet<>();
      CompletionIndexSet ranges = CompletionIndexSet.NONE;
      for (int i = 0; i < random.nextInt(30); i++) {
        TreeSet<Integer> more = new TreeSet<>();
        more.add(random.nextInt(40));
        more.add(random.nextInt(40));
        set.addAll(more);
        ranges = i % 2 == 0 ? ranges.with(more) : ranges.with(CompletionIndexSet.NONE.with(more));
      }
      assertThat(ranges.size()).as("seed %d round %d", seed, round).isEqualTo(set.size());
      TreeSet<Integer> lacking = new TreeSet<>(ranges.firstMissing(40, 40));
      for (int i = 0; i < 40; i++) {
        assertThat(ranges.contains(i)).isEqualTo(set.contains(i)).isNotEqualTo(lacking.contains(i));
      }
      assertThat(CompletionIndexSet.parse(ranges.toString(), 40)).hasToString(ranges.toString());
    }
  }
}
