package kontiki.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RoundOrderTest {
  @Test
  void twoTargetsAlternateOrder() {
    assertThat(RoundOrder.of(5, 2)).isEqualTo(List.of(0, 1, 1, 0, 0, 1, 1, 0, 0, 1));
  }

  @Test
  void singleTargetGetsAllRounds() {
    assertThat(RoundOrder.of(3, 1)).isEqualTo(List.of(0, 0, 0));
  }

  @Test
  void resultsAreGroupedByTarget() throws InterruptedException {
    var clock = new AtomicInteger();
    try (var progress = new ProgressReporter(false, false, Duration.ZERO, "")) {
      List<List<String>> results =
          RoundOrder.run(
              "put",
              List.of("A", "B"),
              2,
              progress,
              target -> target + "@" + clock.getAndIncrement());
      assertThat(results).isEqualTo(List.of(List.of("0@0", "0@3"), List.of("1@1", "1@2")));
    }
  }
}
