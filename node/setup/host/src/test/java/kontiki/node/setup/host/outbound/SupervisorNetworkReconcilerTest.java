package kontiki.node.setup.host.outbound;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class SupervisorNetworkReconcilerTest {
  @Test
  void uncheckedFailureOfTaskDoesNotEndLoop() {
    SupervisorNetworkReconciler sync =
        new SupervisorNetworkReconciler(() -> {
          throw new AssertionError("the spec is not needed");
        });

    assertThatCode(() ->
            sync.attempt(
                "firewall",
                () -> {
                  throw new UncheckedIOException(new IOException("disk full"));
                }))
        .doesNotThrowAnyException();
  }
}
