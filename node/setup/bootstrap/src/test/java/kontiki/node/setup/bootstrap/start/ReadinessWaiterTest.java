package kontiki.node.setup.bootstrap.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessWaiterTest {
  @ParameterizedTest
  @CsvSource({
    "True, 2026-01-01T10:00:01Z, true",
    "True, 2026-01-01T10:00:00Z, true",
    "True, 2026-01-01T09:59:59Z, false",
    "False, 2026-01-01T10:00:01Z, false"
  })
  void readyConditionFromBeforeARestartDoesNotCount(
      String status, String heartbeat, boolean expected) {
    String node =
        """
        {"items": [{"status": {"conditions": [
          {"type": "Ready", "status": "%s", "lastHeartbeatTime": "%s"}]}}]}
        """
            .formatted(status, heartbeat);
    Instant restart = Instant.parse("2026-01-01T10:00:00.700Z");

    assertThat(ReadinessWaiter.isReady(node.getBytes(StandardCharsets.UTF_8), restart))
        .isEqualTo(expected);
  }
}
