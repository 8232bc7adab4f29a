package kontiki.orchestrator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static Round round(int requests, long nanos, Usage cost, int refused) {
    Tally tally = new Tally();
    for (int i = 0; i < requests; i++) {
      tally.done(nanos, 500);
    }
    tally.failed("HTTP 429", refused);
    return tally.round(2, cost);
  }

  private static Report report(Report.Measured... servers) {
    var settings = new LinkedHashMap<String, String>();
    settings.put("clients", "4");
    return new Report("get", "requests", settings, List.of(servers));
  }

  @Test
  void givesMediansRangesAndRatios() {
    Usage cost = new Usage(0.5, 1e6, 5e6);
    Report report =
        report(
            new Report.Measured(
                "new", List.of(round(400, 1_000_000, cost, 0), round(200, 3_000_000, cost, 0))),
            new Report.Measured(
                "old",
                List.of(
                    round(100, 2_000_000, Usage.UNKNOWN, 0),
                    round(100, 2_000_000, Usage.UNKNOWN, 0))));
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
  void saysWhatMakesItAFailure() {
    Report refused = report(new Report.Measured("A", List.of(round(90, 1_000, Usage.UNKNOWN, 10))));
    assertThat(refused.problem()).isEqualTo("A: more than 1% failed (HTTP 429 10)");
    Report nothing = report(new Report.Measured("A", List.of(round(0, 0, Usage.UNKNOWN, 0))));
    assertThat(nothing.problem()).isEqualTo("A: nothing was measured (errors: 0)");
  }

  @Test
  void readsWhatServersSayOfTheirProcess() {
    String metrics =
        """
        # TYPE process_cpu_seconds_total counter
        process_cpu_seconds_total 12.5
        jvm_memory_allocated_bytes_total 1.5E9
        process_resident_memory_bytes 2.5E8
        """;
    assertThat(Usage.parse(metrics.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(new Usage(12.5, 1.5e9, 2.5e8));
    assertThat(Usage.parse(new byte[0])).isEqualTo(Usage.UNKNOWN);
  }
}
