package kontiki.node.kubelet.settings;

import java.time.Duration;

/**
 * What the kubelet reports about its node, and how often.
 *
 * @param podsPerCore 0 for no limit
 * @param updateInterval how often the status is checked for changes
 * @param reportInterval how often an unchanged status is reported
 */
public record NodeStatusSettings(
    int maxPods,
    int podsPerCore,
    int maxImages,
    Duration updateInterval,
    Duration reportInterval,
    Duration leaseDuration) {

  static NodeStatusSettings of(ConfigFields fields) {
    int maxImages = fields.atLeast("nodeStatusMaxImages", -1);
    Duration updateInterval = fields.duration("nodeStatusUpdateFrequency");
    if (updateInterval.isZero()) {
      throw fields.invalid("nodeStatusUpdateFrequency", "longer than 0s");
    }
    return new NodeStatusSettings(
        fields.atLeast("maxPods", 0),
        fields.atLeast("podsPerCore", 0),
        maxImages < 0 ? Integer.MAX_VALUE : maxImages,
        updateInterval,
        fields.duration("nodeStatusReportFrequency"),
        Duration.ofSeconds(fields.atLeast("nodeLeaseDurationSeconds", 1)));
  }

  /** Returns the number of pods that a node with this many CPUs may run. */
  public long podCapacity(int cpus) {
    return podsPerCore == 0 ? maxPods : Math.min(maxPods, (long) podsPerCore * cpus);
  }
}
