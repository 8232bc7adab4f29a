package kontiki.node.kubelet.pressure;

import java.time.Duration;

/**
 * An eviction threshold for one signal.
 *
 * @param least the threshold is crossed when less than this is available
 * @param patience how long it may stay crossed before eviction; zero for a hard threshold
 * @param reclaim how much must be available above the threshold before the pressure is resolved
 */
public record Threshold(Signal signal, Amount least, Duration patience, Amount reclaim) {
  public boolean isHard() {
    return patience.isZero();
  }

  boolean isCrossed(Supply supply) {
    return supply.available() < least.of(supply.capacity());
  }

  /** Returns whether a crossed threshold has not yet reached its minimum reclaim. */
  boolean isUnresolved(Supply supply) {
    return supply.available() < least.of(supply.capacity()) + reclaim.of(supply.capacity());
  }
}
