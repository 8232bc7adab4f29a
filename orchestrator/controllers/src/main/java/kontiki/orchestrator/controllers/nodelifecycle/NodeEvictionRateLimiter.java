package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Rate-limits evictions from unhealthy nodes, one node at a time per zone. Evictions slow down if
 * many nodes are unhealthy, which suggests a network partition. They stop if all nodes are
 * unhealthy, which suggests that this process is cut off. Thread-safe.
 */
final class NodeEvictionRateLimiter {
  /** The minimum interval between node counts. */
  private static final Duration RECOUNT_INTERVAL = Duration.ofSeconds(1);

  private static final String EXCLUDE_LABEL = "node.kubernetes.io/exclude-disruption";
  private static final String REGION_LABEL = "topology.kubernetes.io/region";
  private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

  private static final class Zone {
    int nodes;
    int unhealthy;
    Instant lastEviction = Instant.MIN;
  }

  private final NodeEvictionOptions options;
  private final Duration gracePeriod;
  private final Supplier<? extends Collection<Node>> nodes;
  private final Map<String, Zone> zones = new HashMap<>();
  private Instant lastCount = Instant.MIN;
  private boolean allUnhealthy;
  private Instant recoveredAt = Instant.MIN;

  /** Nodes have the grace period to send a heartbeat after a full disruption ends. */
  NodeEvictionRateLimiter(
      NodeEvictionOptions options,
      Duration gracePeriod,
      Supplier<? extends Collection<Node>> nodes) {
    this.options = options;
    this.gracePeriod = gracePeriod;
    this.nodes = nodes;
  }

  /** Returns whether all nodes are unhealthy, in which case pending evictions are cancelled. */
  synchronized boolean isFullDisruption(Instant now) {
    recount(now);
    return allUnhealthy;
  }

  /**
   * Returns whether a node's pending eviction should be cancelled. Nodes behind a partition time
   * out one by one, so the first looks like an isolated failure.
   */
  synchronized boolean shouldCancelEviction(Node node, Instant now) {
    if (isFullDisruption(now)) {
      return true;
    }
    Zone zone = zones.get(zoneOf(node));
    return zone != null && evictionInterval(zone).isNegative();
  }

  /** Returns whether an unhealthy node may be evicted now. If so, the next in its zone waits. */
  synchronized boolean tryAcquire(Node node, Instant now) {
    recount(now);
    Zone zone = zones.computeIfAbsent(zoneOf(node), key -> new Zone());
    Duration interval = evictionInterval(zone);
    boolean wait =
        allUnhealthy
            || interval.isNegative()
            || now.isBefore(recoveredAt.plus(gracePeriod))
            || (!zone.lastEviction.equals(Instant.MIN)
                && now.isBefore(zone.lastEviction.plus(interval)));
    if (!wait) {
      zone.lastEviction = now;
    }
    return !wait;
  }

  private Duration evictionInterval(Zone zone) {
    return options.evictionInterval(options.state(zone.nodes, zone.unhealthy), zone.nodes);
  }

  private void recount(Instant now) {
    if (!lastCount.equals(Instant.MIN) && now.isBefore(lastCount.plus(RECOUNT_INTERVAL))) {
      return;
    }
    lastCount = now;
    for (Zone zone : zones.values()) {
      zone.nodes = 0;
      zone.unhealthy = 0;
    }
    Set<String> present = new HashSet<>();
    for (Node node : nodes.get()) {
      present.add(zoneOf(node));
      Zone zone = zones.computeIfAbsent(zoneOf(node), key -> new Zone());
      if (!LabelSelectors.labels(node).containsKey(EXCLUDE_LABEL)) {
        zone.nodes++;
        zone.unhealthy += NodeHealth.readyStatus(node).equals("True") ? 0 : 1;
      }
    }
    zones.keySet().retainAll(present);
    boolean fullDisruption =
        zones.values().stream().anyMatch(zone -> zone.nodes > 0)
            && zones.values().stream().allMatch(zone -> zone.unhealthy == zone.nodes);
    if (allUnhealthy && !fullDisruption) {
      recoveredAt = now;
    }
    allUnhealthy = fullDisruption;
  }

  private static String zoneOf(Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    return labels.getOrDefault(REGION_LABEL, "") + "/" + labels.getOrDefault(ZONE_LABEL, "");
  }
}
