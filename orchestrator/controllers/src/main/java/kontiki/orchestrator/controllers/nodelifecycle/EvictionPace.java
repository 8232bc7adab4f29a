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
 * Says when a lost node may be emptied: one after another in each zone, slowly where many are lost,
 * because then it is more likely the network than the nodes, and not at all where every node of the
 * cluster is lost, because then it is this process that sees nothing. Any thread.
 */
final class EvictionPace {
  /** Nodes are counted at most so often. */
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
   * @param grace after nothing was seen at all, nodes have so long to be heard again
   */
  EvictionPace(
      EvictionOptions options, Duration grace, Supplier<? extends Collection<Node>> nodes) {
    this.options = options;
    this.grace = grace;
    this.nodes = nodes;
  }

  /** Whether every node is lost: then those that were to be emptied are so no more. */
  synchronized boolean isBlind(Instant now) {
    count(now);
    return allLost;
  }

  /**
   * Whether a node that was to be emptied is so no more. Those that a split cuts off are missed one
   * after the other, and the first looks like a single loss.
   */
  synchronized boolean spares(Node node, Instant now) {
    if (isBlind(now)) {
      return true;
    }
    Zone zone = zones.get(zoneOf(node));
    return zone != null
        && options.pause(options.state(zone.nodes, zone.lost), zone.nodes).isNegative();
  }

  /** Whether a lost node may be emptied now; the next one of its zone then has to wait. */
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
