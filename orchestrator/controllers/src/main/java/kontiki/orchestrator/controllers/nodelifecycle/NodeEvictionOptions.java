package kontiki.orchestrator.controllers.nodelifecycle;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The rate limits and zone thresholds for evicting pods from unhealthy nodes. */
public final class NodeEvictionOptions {
  @Option(
      names = "--node-eviction-rate",
      defaultValue = "0.1",
      paramLabel = "RATE",
      description = "Unhealthy nodes per second and zone whose pods are evicted (default: 0.1).")
  double rate = 0.1;

  @Option(
      names = "--secondary-node-eviction-rate",
      defaultValue = "0.01",
      paramLabel = "RATE",
      description = "Eviction rate in a large zone that is unhealthy (default: 0.01).")
  double secondaryRate = 0.01;

  @Option(
      names = "--unhealthy-zone-threshold",
      defaultValue = "0.55",
      paramLabel = "FRACTION",
      description = "Fraction of NotReady nodes that makes a zone unhealthy (default: 0.55).")
  double threshold = 0.55;

  @Option(
      names = "--large-cluster-size-threshold",
      defaultValue = "50",
      paramLabel = "COUNT",
      description = {
        "A zone with more nodes is large. Evictions stop in a smaller zone that is unhealthy",
        "(default: 50)."
      })
  int largeZoneThreshold = 50;

  /** Creates options with the Kubernetes defaults, which command-line flags override. */
  public NodeEvictionOptions() {}

  /** Returns the minimum time between node evictions in a zone; negative if they are stopped. */
  Duration evictionInterval(ZoneState state, int nodes) {
    double perSecond =
        switch (state) {
          case NORMAL, FULL_DISRUPTION -> rate;
          case PARTIAL_DISRUPTION -> nodes > largeZoneThreshold ? secondaryRate : 0;
        };
    return perSecond <= 0 ? Duration.ofSeconds(-1) : Duration.ofNanos((long) (1e9 / perSecond));
  }

  /** Classifies a zone by its total and unhealthy node counts. */
  ZoneState state(int nodes, int unhealthy) {
    if (unhealthy > 0 && unhealthy == nodes) {
      return ZoneState.FULL_DISRUPTION;
    }
    return unhealthy > 2 && unhealthy >= threshold * nodes
        ? ZoneState.PARTIAL_DISRUPTION
        : ZoneState.NORMAL;
  }

  /** The health of a zone. */
  enum ZoneState {
    NORMAL,
    PARTIAL_DISRUPTION,
    FULL_DISRUPTION
  }
}
