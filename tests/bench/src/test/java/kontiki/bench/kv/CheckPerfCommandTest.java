package kontiki.bench.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that the results use etcdctl's thresholds and messages. */
class CheckPerfCommandTest {
  private static final long MILLISECOND = 1_000_000;

  private static RoundResult round(double perSecond, long slowestMillis, long deviationMillis) {
    var latency =
        new RoundResult.Latency(
            1, 1, 1, 1, slowestMillis * MILLISECOND, deviationMillis * MILLISECOND);
    return new RoundResult(9_000, perSecond, 0, latency, new TreeMap<>());
  }

  @Test
  void passesWithinThresholds() {
    var verdict = CheckPerfCommand.evaluate(round(149.2, 500, 100), 150);
    assertThat(verdict.passed()).isTrue();
    assertThat(verdict.lines())
        .containsExactly(
            "PASS: Throughput is 150 writes/s",
            "PASS: Slowest request took 0.500000s",
            "PASS: Stddev is 0.100000s",
            "PASS");
  }

  @Test
  void failsWhenAnyThresholdIsExceeded() {
    assertThat(CheckPerfCommand.evaluate(round(135, 1, 1), 150).lines())
        .startsWith("FAIL: Throughput too low: 136 writes/s")
        .endsWith("FAIL");
    assertThat(CheckPerfCommand.evaluate(round(150, 501, 1), 150).lines())
        .contains("Slowest request took too long: 0.501000s")
        .endsWith("FAIL");
    assertThat(CheckPerfCommand.evaluate(round(150, 1, 101), 150).passed()).isFalse();
    var failing =
        new RoundResult(1, 150, 0, round(1, 1, 1).latency(), new TreeMap<>(Map.of("UNKNOWN", 3L)));
    assertThat(CheckPerfCommand.evaluate(failing, 150).lines())
        .startsWith("FAIL: too many errors", "FAIL: ERROR(UNKNOWN) -> 3")
        .endsWith("FAIL");
  }
}
