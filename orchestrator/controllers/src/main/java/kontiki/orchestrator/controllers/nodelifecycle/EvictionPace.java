package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.orchestrator.client.LabelSelectors;

/**
 * Rate-limits evictions from unhealthy nodes, one node at a time per zone. Evictions slow down if
 * many nodes are unhealthy, which suggests a network partition. They stop if all nodes are
 * unhealthy, which suggests that this process is cut off. Thread-safe.
 */
final class EvictionPace {
  /** The minimum interval between node counts. */
  private static final Duration FRESH = Duration.ofSeconds(1);

  private static final String REGION_LABEL = "topology.kubernetes.io/region";
  private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

  private static final class Zone {
    int nodes;
    int lost;
    Instant emptied = Instant.MIN;
  }

  private final EvictionOptions options;
  private final Duration grace;
  private final Supplier<? extends Collection<Node>> nodes;
  private final Map<String, Zone> zones = new HashMap<>();
  private Instant counted = Instant.MIN;
  private boolean allLost;
  private Instant seeing = Instant.MIN;

  /**
   * @param grace how long nodes have to send a heartbeat after a full disruption ends
   */
  EvictionPace(
      EvictionOptions options, Duration grace, Supplier<? extends Collection<Node>> nodes) {
    this.options = options;
    this.grace = grace;
    this.nodes = nodes;
  }

  /** Returns whether all nodes are unhealthy, in which case pending evictions are cancelled. */
  synchronized boolean isBlind(Instant now) {
    count(now);
    return allLost;
  }

  /**
   * Returns whether a node's pending eviction should be cancelled. Nodes behind a partition time
   * out one by one, so the first looks like an isolated failure.
   */
  synchronized boolean spares(Node node, Instant now) {
    if (isBlind(now)) {
      return true;
    }
    Zone zone = zones.get(zoneOf(node));
    return zone != null
        && options.pause(options.state(zone.nodes, zone.lost), zone.nodes).isNegative();
  }

  /**
   * Returns whether an unhealthy node may be evicted now. If so, the next node in its zone has to
   * wait.
   */
  synchronized boolean allows(Node node, Instant now) {
    count(now);
    Zone zone = zones.computeIfAbsent(zoneOf(node), key -> new Zone());
    Duration pause = options.pause(options.state(zone.nodes, zone.lost), zone.nodes);
    boolean wait =
        allLost
            || pause.isNegative()
            || now.isBefore(seeing.plus(grace))
            || (!zone.emptied.equals(Instant.MIN) && now.isBefore(zone.emptied.plus(pause)));
    if (!wait) {
      zone.emptied = now;
    }
    return !wait;
  }

  private void count(Instant now) {
    if (!counted.equals(Instant.MIN) && now.isBefore(counted.plus(FRESH))) {
      return;
    }
    counted = now;
    zones
        .values()
        .forEach(zone -> {
          zone.nodes = 0;
          zone.lost = 0;
        });
    for (Node node : nodes.get()) {
      Zone zone = zones.computeIfAbsent(zoneOf(node), key -> new Zone());
      zone.nodes++;
      zone.lost += NodeHealth.ready(node).equals("True") ? 0 : 1;
    }
    zones.values().removeIf(zone -> zone.nodes == 0);
    boolean blind = zones.values().stream().allMatch(zone -> zone.lost == zone.nodes);
    if (allLost && !blind) {
      seeing = now;
    }
    allLost = blind;
  }

  private static String zoneOf(Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    return labels.getOrDefault(REGION_LABEL, "") + "/" + labels.getOrDefault(ZONE_LABEL, "");
  }
}
