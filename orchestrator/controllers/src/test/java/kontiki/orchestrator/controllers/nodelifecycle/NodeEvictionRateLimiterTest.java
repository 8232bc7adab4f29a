package kontiki.orchestrator.controllers.nodelifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeEvictionRateLimiterTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration GRACE = Duration.ofSeconds(40);

  private final List<Node> nodes = new ArrayList<>();
  private final NodeEvictionRateLimiter rateLimiter =
      new NodeEvictionRateLimiter(new NodeEvictionOptions(), GRACE, () -> nodes);

  private void add(String zone, int ready, int lost) {
    for (int i = 0; i < ready + lost; i++) {
      nodes.add(
          new NodeBuilder()
              .withNewMetadata()
              .withName(zone + "-" + i)
              .addToLabels("topology.kubernetes.io/zone", zone)
              .endMetadata()
              .withNewStatus()
              .addNewCondition()
              .withType("Ready")
              .withStatus(i < ready ? "True" : "Unknown")
              .endCondition()
              .endStatus()
              .build());
    }
  }

  /**
   * Returns how many nodes of a zone are evicted if each unhealthy node retries every five seconds.
   */
  private int countEvicted(String zone, Instant from, int seconds) {
    int count = 0;
    for (int second = 0; second < seconds; second += 5) {
      for (Node node : nodes) {
        boolean isLost = !NodeHealth.readyStatus(node).equals("True");
        if (isLost && node.getMetadata().getName().startsWith(zone)) {
          count += rateLimiter.tryAcquire(node, from.plusSeconds(second)) ? 1 : 0;
        }
      }
    }
    return count;
  }

  @Test
  void rateLimitsEvictionsInFullyDisruptedZone() {
    add("a", 0, 1000);
    add("b", 1000, 0);
    assertThat(countEvicted("a", START, 60)).isEqualTo(6);
  }

  @Test
  void usesSecondaryRateInLargeUnhealthyZone() {
    add("a", 40, 60);
    assertThat(countEvicted("a", START, 200)).isEqualTo(2);
  }

  @Test
  void stopsEvictionsInSmallUnhealthyZone() {
    add("a", 2, 3);
    add("b", 1, 2);
    assertThat(countEvicted("a", START, 600)).isZero();
    assertThat(countEvicted("b", START, 600))
        .as("two unhealthy nodes are below the threshold")
        .isEqualTo(60);
  }

  @Test
  void stopsEvictionsDuringFullDisruptionAndGracePeriod() {
    add("a", 0, 4);
    assertThat(countEvicted("a", START, 60)).isZero();
    assertThat(rateLimiter.isFullDisruption(START.plusSeconds(60))).isTrue();
    add("b", 10, 0);
    Instant back = START.plusSeconds(70);
    assertThat(rateLimiter.isFullDisruption(back)).isFalse();
    assertThat(countEvicted("a", back, 40)).isZero();
    assertThat(countEvicted("a", back.plus(GRACE), 10)).isEqualTo(1);
  }
}
