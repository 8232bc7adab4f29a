package kontiki.node.kubelet.pressure;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the crossed eviction thresholds and the resulting node conditions. Pure.
 *
 * @param crossed when each threshold was first crossed
 * @param seen when each condition was last observed
 * @param worst the most urgent breach that requires reclaiming resources now, if any
 */
record PressurePlan(
    Map<Threshold, Instant> crossed, Map<Pressure, Instant> seen, Optional<Breach> worst) {
  static final PressurePlan NONE = new PressurePlan(Map.of(), Map.of(), Optional.empty());

  PressurePlan {
    crossed = Map.copyOf(crossed);
    seen = Map.copyOf(seen);
  }

  /** A crossed threshold, with the observation that crossed it. */
  record Breach(Threshold threshold, Supply supply) {
    Signal signal() {
      return threshold.signal();
    }

    /** Returns whether enough of the resource has been reclaimed. */
    boolean isOver(Map<Signal, Supply> supplies) {
      Supply now = supplies.get(signal());
      return now == null || !threshold.isUnresolved(now);
    }
  }

  /** Returns the state that follows from this state and the new observations. */
  PressurePlan next(PressureSettings settings, Map<Signal, Supply> supplies, Instant now) {
    Map<Threshold, Instant> since = new LinkedHashMap<>();
    List<Breach> breaches = new ArrayList<>();
    Map<Pressure, Instant> pressures = new EnumMap<>(Pressure.class);
    seen.forEach((pressure, at) -> {
      if (Duration.between(at, now).compareTo(settings.transition()) < 0) {
        pressures.put(pressure, at);
      }
    });
    for (Threshold threshold : settings.thresholds()) {
      Supply supply = supplies.get(threshold.signal());
      Instant before = crossed.get(threshold);
      if (supply != null
          && (before == null ? threshold.isCrossed(supply) : threshold.isUnresolved(supply))) {
        Instant began = before == null ? now : before;
        since.put(threshold, began);
        pressures.put(threshold.signal().pressure(), now);
        if (!began.plus(threshold.patience()).isAfter(now)) {
          breaches.add(new Breach(threshold, supply));
        }
      }
    }
    Optional<Breach> worst =
        breaches.stream()
            .min(
                Comparator.comparing(Breach::signal)
                    .thenComparing(breach -> breach.threshold().patience()));
    return new PressurePlan(since, pressures, worst);
  }

  /**
   * Returns when the next grace period of a crossed threshold expires, or {@code Instant.MAX} if
   * none is pending.
   */
  Instant due(Instant now) {
    return crossed.entrySet().stream()
        .map(one -> one.getValue().plus(one.getKey().patience()))
        .filter(due -> due.isAfter(now))
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }

  /** Returns the pressure conditions that the node reports. */
  Set<Pressure> pressures() {
    return seen.isEmpty() ? Set.of() : EnumSet.copyOf(seen.keySet());
  }
}
