package kontiki.orchestrator.controllers.nodeipam;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class PodCidrSetTest {
  private final PodCidrSet set = PodCidrSet.of("10.244.0.0/16", 24);

  @Test
  void skipsWhatOverlapsACidrOfAnotherSize() {
    assertThat(set.next(Set.of("10.244.0.0/23", "10.244.2.128/25", "10.9.3.0/24", "fd00::/64")))
        .contains("10.244.3.0/24");
    assertThat(set.next(Set.of("10.0.0.0/8"))).isEmpty();
  }
}
