package kontiki.bench.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.bench.cost.CostResult.Cost;
import kontiki.bench.cost.CostResult.Measurement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CostResultTest {
  private static Measurement cpu(double reference, double other) {
    return new Measurement(List.of(new Cost(reference, 1, 1), new Cost(other, 1, 1)), "");
  }

  private static Measurement mebibytes(long reference, long memory, long disk) {
    var costs =
        List.of(
            new Cost(1, reference << 20, reference << 20), new Cost(1, memory << 20, disk << 20));
    return new Measurement(costs, "");
  }

  private static CostResult result(String name, Measurement small, Measurement large) {
    return new CostResult(Dimension.KEYS, 100, name, small, large);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 1000, 200, 2000, ''",
    "100, 1000, 201, 1000, cpu",
    "100, 1000, 200, 2001, cpu",
    "100, 100, 50, 150, cpu-growth",
    "100, 100, 100, 1000, cpu cpu-growth",
    // Both grow equally, but the reference has a higher fixed cost.
    "1010, 1100, 10, 100, ''",
    // A reference that gets cheaper by chance does not make slight growth suspect.
    "100, 70, 80, 130, ''",
  })
  void judgesCpuTime(
      double reference, double largeReference, double small, double large, String flags) {
    var result = result("range", cpu(reference, small), cpu(largeReference, large));
    assertThat(String.join(" ", result.flags(1))).isEqualTo(flags);
    assertThat(result.flags(0)).isEmpty();
  }

  @Test
  void judgesMemoryAndDiskOnceAndIgnoresFixedCosts() {
    var small = mebibytes(30, 150, 150);
    assertThat(result(CostResult.LOAD, small, small).flags(1)).isEmpty();
    assertThat(result(CostResult.LOAD, small, mebibytes(200, 401, 400)).flags(1))
        .containsExactly("memory");
    assertThat(result(CostResult.LOAD, small, mebibytes(200, 400, 401)).flags(1))
        .containsExactly("disk");
    assertThat(result("range", small, mebibytes(200, 401, 401)).flags(1)).isEmpty();
  }

  @Test
  void reportsRatiosAndCountsErrorsAsFlagged() {
    var results =
        List.of(
            result("cheap", cpu(100, 50), cpu(1000, 500)),
            result("costly", cpu(100, 300), cpu(1000, 4000)),
            result("failed", cpu(100, 1), new Measurement(List.of(), "b: UNAVAILABLE")));
    var report = new CostReport(7, List.of("a", "b"), results);
    assertThat(report.flagged()).isEqualTo(2);
    assertThat(report.text().replaceAll(" +", " "))
        .contains("keys 100 b 300 > 4000 100 > 1000 3.00 > 4.00 0/0 0/0 cpu costly\n")
        .contains("keys 100 b - - - - - error failed: b: UNAVAILABLE\n");
    assertThat(report.json())
        .contains("\"flags\":[\"cpu\"]", "\"case\":\"failed\",\"error\":\"b: UNAVAILABLE\"");
  }
}
