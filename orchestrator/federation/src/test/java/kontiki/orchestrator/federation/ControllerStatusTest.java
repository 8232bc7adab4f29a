package kontiki.orchestrator.federation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import kontiki.base.metrics.MetricsRegistry;
import org.junit.jupiter.api.Test;

class ControllerStatusTest {
  private final ControllerStatus status = new ControllerStatus("agent");

  private int probe(String path) {
    return status.health().answer(path, false).orElseThrow().status();
  }

  @Test
  void leaderIsReadyOnlyWhileItSyncs() {
    status.setLeading(true);
    assertThat(probe("/readyz")).isEqualTo(500);

    status.recordSuccess(Instant.EPOCH);
    assertThat(probe("/readyz")).isEqualTo(200);

    status.recordFailure("connection refused");
    assertThat(probe("/readyz")).isEqualTo(500);
    assertThat(probe("/livez")).isEqualTo(200);

    status.setLeading(false);
    assertThat(probe("/readyz")).isEqualTo(200);
  }

  @Test
  void failureKeepsTimeOfLastSuccess() {
    status.recordSuccess(Instant.ofEpochSecond(42));
    status.recordFailure("connection refused");

    assertThat(new MetricsRegistry().add(status::writeMetrics).text().lines())
        .contains(
            "kontiki_federation_leader{controller=\"agent\"} 0",
            "kontiki_federation_syncs_total{controller=\"agent\"} 2",
            "kontiki_federation_sync_errors_total{controller=\"agent\"} 1",
            "kontiki_federation_last_sync_timestamp_seconds{controller=\"agent\"} 42");
  }
}
