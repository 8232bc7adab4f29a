package kontiki.orchestrator.controllers.autoscaling;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * An HPA's recent recommendations and scale events. Immutable. It is kept only in memory, so a new
 * leader starts from the current replica count.
 */
record ScalingHistory(List<Entry> recommendations, List<Entry> scaleUps, List<Entry> scaleDowns) {
  static final ScalingHistory NONE = new ScalingHistory(List.of(), List.of(), List.of());

  /** A timestamped replica count, or change in replica count. */
  record Entry(int replicas, Instant at) {}

  ScalingHistory {
    recommendations = List.copyOf(recommendations);
    scaleUps = List.copyOf(scaleUps);
    scaleDowns = List.copyOf(scaleDowns);
  }

  /** Returns a history with the replica count as its first recommendation, if it has none. */
  ScalingHistory withInitialRecommendation(int replicas, Instant now) {
    return recommendations.isEmpty()
        ? new ScalingHistory(List.of(new Entry(replicas, now)), scaleUps, scaleDowns)
        : this;
  }

  /** Returns a copy with the recommendation added and those older than the retention dropped. */
  ScalingHistory withRecommendation(int replicas, Instant now, Duration retention) {
    return new ScalingHistory(
        with(recommendations, replicas, now, retention), scaleUps, scaleDowns);
  }

  /** Returns a copy with the scale event added and those older than the retention dropped. */
  ScalingHistory withScaleEvent(int from, int to, Instant now, Duration retention) {
    return to > from
        ? new ScalingHistory(recommendations, with(scaleUps, to - from, now, retention), scaleDowns)
        : new ScalingHistory(
            recommendations, scaleUps, with(scaleDowns, from - to, now, retention));
  }

  private static List<Entry> with(List<Entry> old, int replicas, Instant now, Duration retention) {
    List<Entry> all = new ArrayList<>();
    for (Entry each : old) {
      if (!each.at().isBefore(now.minus(retention))) {
        all.add(each);
      }
    }
    all.add(new Entry(replicas, now));
    return all;
  }

  /** Returns the net number of replicas that this HPA has added since the given time. */
  int changeSince(Instant since) {
    return sumSince(scaleUps, since) - sumSince(scaleDowns, since);
  }

  private static int sumSince(List<Entry> changes, Instant since) {
    return changes.stream()
        .filter(each -> each.at().isAfter(since))
        .mapToInt(Entry::replicas)
        .sum();
  }

  /** Moves entries from before the clock was set back to now, so that they expire in time. */
  ScalingHistory notAfter(Instant now) {
    return new ScalingHistory(
        notAfter(recommendations, now), notAfter(scaleUps, now), notAfter(scaleDowns, now));
  }

  private static List<Entry> notAfter(List<Entry> entries, Instant now) {
    return entries.stream()
        .map(each -> each.at().isAfter(now) ? new Entry(each.replicas(), now) : each)
        .toList();
  }
}
