package kontiki.orchestrator.controllers.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceControllerTest {
  /** The wait is negative if the API server's clock is ahead. */
  @ParameterizedTest
  @CsvSource({"-PT1H, 300", "PT0S, 300", "PT30S, 3000", "P400D, 10000"})
  void checksATerminatingNamespaceLessOftenOverTime(Duration waited, long millis) {
    assertThat(NamespaceController.recheckDelay(waited)).hasMillis(millis);
  }
}
