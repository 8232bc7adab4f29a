package kontiki.orchestrator.controllers.nodelifecycle;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The rate limits and zone thresholds for evicting pods from unhealthy nodes. */
public final class EvictionOptions {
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
      paramLabel = "PART",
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
  int largeZone = 50;

  /** Creates options with the Kubernetes defaults, which command-line flags override. */
  public EvictionOptions() {}

  /**
   * Returns the minimum interval between node evictions in a zone; negative if evictions are
   * stopped.
   */
  Duration pause(ZoneState state, int nodes) {
    double perSecond =
        switch (state) {
          case NORMAL, ALL_LOST -> rate;
          case MANY_LOST -> nodes > largeZone ? secondaryRate : 0;
        };
    return perSecond <= 0 ? Duration.ofSeconds(-1) : Duration.ofNanos((long) (1e9 / perSecond));
  }

  /** Classifies a zone by its total and unhealthy node counts. */
  ZoneState state(int nodes, int lost) {
    if (lost > 0 && lost == nodes) {
      return ZoneState.ALL_LOST;
    }
    return lost > 2 && lost >= threshold * nodes ? ZoneState.MANY_LOST : ZoneState.NORMAL;
  }

  /** The health of a zone. */
  enum ZoneState {
    NORMAL,
    MANY_LOST,
    ALL_LOST
  }
}
