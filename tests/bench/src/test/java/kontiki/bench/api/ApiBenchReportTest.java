package kontiki.bench.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiBenchReportTest {
  private static ApiRoundResult round(int requests, long nanos, ProcessUsage cost, int refused) {
    ApiRoundRecorder tally = new ApiRoundRecorder();
    for (int i = 0; i < requests; i++) {
      tally.recordSuccess(nanos, 500);
    }
    tally.recordError("HTTP 429", refused);
    return tally.toResult(2, cost);
  }

  private static ApiBenchReport report(ApiBenchReport.ServerResult... servers) {
    var settings = new LinkedHashMap<String, String>();
    settings.put("clients", "4");
    return new ApiBenchReport("get", "requests", settings, List.of(servers));
  }

  @Test
  void printsMediansRangesAndRatios() {
    ProcessUsage cost = new ProcessUsage(0.5, 1e6, 5e6);
    ApiBenchReport report =
        report(
            new ApiBenchReport.ServerResult(
                "new", List.of(round(400, 1_000_000, cost, 0), round(200, 3_000_000, cost, 0))),
            new ApiBenchReport.ServerResult(
                "old",
                List.of(
                    round(100, 2_000_000, ProcessUsage.UNKNOWN, 0),
                    round(100, 2_000_000, ProcessUsage.UNKNOWN, 0))));
    assertThat(report.problem()).isEmpty();
    assertThat(report.text().lines().map(line -> line.replaceAll(" {2,}", "  ")))
        .contains(
            "get: clients 4",
            "median (range)  new  old  new / old",
            "requests/s  150 (100..200)  50 (50..50)  3.00 (2.00..4.00)",
            "server CPU ms/request  1.875 (1.250..2.500)  -  -",
            "server RSS growth MB  5 (5..5)  -  -",
            "requests  600  200",
            "errors  0  0");
  }

  @Test
  void reportsFailureReason() {
    ApiBenchReport refused =
        report(
            new ApiBenchReport.ServerResult(
                "A", List.of(round(90, 1_000, ProcessUsage.UNKNOWN, 10))));
    assertThat(refused.problem()).isEqualTo("A: more than 1% failed (HTTP 429 10)");
    ApiBenchReport nothing =
        report(new ApiBenchReport.ServerResult("A", List.of(round(0, 0, ProcessUsage.UNKNOWN, 0))));
    assertThat(nothing.problem()).isEqualTo("A: nothing was measured (errors: 0)");
  }

  @Test
  void parsesProcessMetrics() {
    String metrics =
        """
        # TYPE process_cpu_seconds_total counter
        process_cpu_seconds_total 12.5
        jvm_memory_allocated_bytes_total 1.5E9
        process_resident_memory_bytes 2.5E8
        """;
    assertThat(ProcessUsage.parse(metrics.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(new ProcessUsage(12.5, 1.5e9, 2.5e8));
    assertThat(ProcessUsage.parse(new byte[0])).isEqualTo(ProcessUsage.UNKNOWN);
  }
}
