package kontiki.node.kubelet.eviction;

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
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.settings.EvictionSettings;

/**
 * Tracks the crossed eviction thresholds and the resulting node conditions. Pure.
 *
 * @param firstCrossedAt when each threshold was first crossed
 * @param lastObservedAt when each condition was last observed
 * @param worst the most urgent breach that requires reclaiming resources now, if any
 */
record PressureState(
    Map<EvictionThreshold, Instant> firstCrossedAt,
    Map<PressureCondition, Instant> lastObservedAt,
    Optional<ThresholdBreach> worst) {
  static final PressureState NONE = new PressureState(Map.of(), Map.of(), Optional.empty());

  PressureState {
    firstCrossedAt = Map.copyOf(firstCrossedAt);
    lastObservedAt = Map.copyOf(lastObservedAt);
  }

  /** A crossed threshold, with the observation that crossed it. */
  record ThresholdBreach(EvictionThreshold threshold, SignalObservation observation) {
    EvictionSignal signal() {
      return threshold.signal();
    }

    /** Returns whether enough of the resource has been reclaimed. */
    boolean isResolved(Map<EvictionSignal, SignalObservation> observations) {
      SignalObservation now = observations.get(signal());
      return now == null || !threshold.isUnresolved(now);
    }
  }

  /** Returns the state that follows from this state and the new observations. */
  PressureState next(
      EvictionSettings settings, Map<EvictionSignal, SignalObservation> observations, Instant now) {
    Map<EvictionThreshold, Instant> since = new LinkedHashMap<>();
    List<ThresholdBreach> breaches = new ArrayList<>();
    Map<PressureCondition, Instant> pressures = new EnumMap<>(PressureCondition.class);
    lastObservedAt.forEach((pressure, at) -> {
      if (Duration.between(at, now).compareTo(settings.transitionPeriod()) < 0) {
        pressures.put(pressure, at);
      }
    });
    for (EvictionThreshold threshold : settings.thresholds()) {
      SignalObservation observation = observations.get(threshold.signal());
      Instant before = firstCrossedAt.get(threshold);
      if (observation != null
          && (before == null
              ? threshold.isCrossed(observation)
              : threshold.isUnresolved(observation))) {
        Instant began = before == null ? now : before;
        since.put(threshold, began);
        pressures.put(threshold.signal().pressure(), now);
        if (!began.plus(threshold.gracePeriod()).isAfter(now)) {
          breaches.add(new ThresholdBreach(threshold, observation));
        }
      }
    }
    Optional<ThresholdBreach> worst =
        breaches.stream()
            .min(
                Comparator.comparing(ThresholdBreach::signal)
                    .thenComparing(breach -> breach.threshold().gracePeriod()));
    return new PressureState(since, pressures, worst);
  }

  /** Returns when a crossed threshold's grace period next expires, or else {@code Instant.MAX}. */
  Instant nextDeadline(Instant now) {
    return firstCrossedAt.entrySet().stream()
        .map(one -> one.getValue().plus(one.getKey().gracePeriod()))
        .filter(due -> due.isAfter(now))
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }

  /** Returns the pressure conditions that the node reports. */
  Set<PressureCondition> pressures() {
    return lastObservedAt.isEmpty() ? Set.of() : EnumSet.copyOf(lastObservedAt.keySet());
  }
}
