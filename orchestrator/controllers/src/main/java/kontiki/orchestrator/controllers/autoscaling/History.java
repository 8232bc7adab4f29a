package kontiki.orchestrator.controllers.autoscaling;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * An HPA's recent recommendations and scale events. Immutable. It is kept only in memory, so a new
 * leader starts from the current replica count.
 */
record History(List<Moment> wishes, List<Moment> added, List<Moment> removed) {
  static final History NONE = new History(List.of(), List.of(), List.of());

  /** A timestamped replica count, or change in replica count. */
  record Moment(int replicas, Instant at) {}

  History {
    wishes = List.copyOf(wishes);
    added = List.copyOf(added);
    removed = List.copyOf(removed);
  }

  /**
   * Returns a history with the current replica count as its first recommendation, if it has none.
   */
  History begun(int replicas, Instant now) {
    return wishes.isEmpty()
        ? new History(List.of(new Moment(replicas, now)), added, removed)
        : this;
  }

  /** Returns a copy with the recommendation added and those older than the retention dropped. */
  History wished(int replicas, Instant now, Duration kept) {
    return new History(with(wishes, replicas, now, kept), added, removed);
  }

  /** Returns a copy with the scale event added and those older than the retention dropped. */
  History scaled(int from, int to, Instant now, Duration kept) {
    return to > from
        ? new History(wishes, with(added, to - from, now, kept), removed)
        : new History(wishes, added, with(removed, from - to, now, kept));
  }

  private static List<Moment> with(List<Moment> old, int replicas, Instant now, Duration kept) {
    List<Moment> all = new ArrayList<>();
    for (Moment each : old) {
      if (!each.at().isBefore(now.minus(kept))) {
        all.add(each);
      }
    }
    all.add(new Moment(replicas, now));
    return all;
  }

  /** Returns the net number of replicas that this HPA has added since the given time. */
  int changeSince(Instant then) {
    return sumSince(added, then) - sumSince(removed, then);
  }

  private static int sumSince(List<Moment> changes, Instant then) {
    return changes.stream()
        .filter(each -> each.at().isAfter(then))
        .mapToInt(Moment::replicas)
        .sum();
  }
}
