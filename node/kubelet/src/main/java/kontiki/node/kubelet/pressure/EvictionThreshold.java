package kontiki.node.kubelet.pressure;

import java.time.Duration;

/**
 * An eviction threshold for one signal.
 *
 * @param minAvailable the threshold is crossed when less than this is available
 * @param gracePeriod how long it may stay crossed before eviction; zero for a hard threshold
 * @param minReclaim how much must be available above the threshold before the pressure is resolved
 */
public record EvictionThreshold(
    EvictionSignal signal,
    ThresholdValue minAvailable,
    Duration gracePeriod,
    ThresholdValue minReclaim) {
  public boolean isHard() {
    return gracePeriod.isZero();
  }

  public boolean isCrossed(SignalObservation observation) {
    return observation.available() < minAvailable.resolve(observation.capacity());
  }

  /** Returns whether a crossed threshold has not yet reached its minimum reclaim. */
  public boolean isUnresolved(SignalObservation observation) {
    return observation.available()
        < minAvailable.resolve(observation.capacity()) + minReclaim.resolve(observation.capacity());
  }
}
