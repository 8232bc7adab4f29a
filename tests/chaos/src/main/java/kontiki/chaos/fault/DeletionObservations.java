package kontiki.chaos.fault;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.kvstore.api.pb.Event;

/**
 * Collects what reads and watches see of one deletion, and checks that it is atomic: all keys
 * disappear at one revision, which is the same on every member. Thread-safe.
 */
final class DeletionObservations {
  private record Count(String member, long revision, long keys) {}

  private final int keys;
  private final long loadedRevision;
  private final List<Count> counts = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final Set<String> finishedWatches = new HashSet<>();

  /** The revision of the deletion, by the member whose watch reported it. */
  private final Map<String, Long> revisions = new TreeMap<>();

  /**
   * @param loadedRevision a revision at which all keys exist
   */
  DeletionObservations(int keys, long loadedRevision) {
    this.keys = keys;
    this.loadedRevision = loadedRevision;
  }

  /** Ignores a count of a restarted member that is still replaying the creation of the keys. */
  synchronized void counted(String member, long revision, long found) {
    if (revision >= loadedRevision) {
      counts.add(new Count(member, revision, found));
    }
  }

  /** Takes one watch response, which must be the only one, because it never splits a revision. */
  synchronized void watched(String member, List<Event> events) {
    long revision = events.getFirst().getKv().getModRevision();
    long deleted =
        events.stream()
            .filter(event -> event.getType() == Event.EventType.DELETE)
            .filter(event -> event.getKv().getModRevision() == revision)
            .map(event -> event.getKv().getKey())
            .distinct()
            .count();
    if (revisions.putIfAbsent(member, revision) != null) {
      problems.add("the watch on %s received %d more events".formatted(member, events.size()));
    } else if (deleted != keys || events.size() != keys) {
      problems.add(
          "the watch on %s received %d events, which delete %d of %d keys at revision %d"
              .formatted(member, events.size(), deleted, keys, revision));
    }
    finishedWatches.add(member);
  }

  /** A workload may compact the deletion before a restarted member has delivered it. */
  synchronized void watchCompacted(String member) {
    finishedWatches.add(member);
  }

  synchronized void watchCanceled(String member, String reason) {
    problems.add("the watch on " + member + " was canceled: " + reason);
    finishedWatches.add(member);
  }

  synchronized boolean isWatchFinished(String member) {
    return finishedWatches.contains(member);
  }

  /** Returns the violations so far. */
  synchronized List<String> problems() {
    var all = new ArrayList<>(problems);
    if (Set.copyOf(revisions.values()).size() > 1) {
      all.add("the members deleted the keys at different revisions: " + revisions);
    }
    for (Count count : counts) {
      Long deletion = revisions.get(count.member());
      boolean isRight =
          deletion == null
              ? count.keys() == 0 || count.keys() == keys
              : count.keys() == (count.revision() < deletion ? keys : 0);
      if (!isRight) {
        all.add(
            "%s had %d of %d keys at revision %d"
                .formatted(count.member(), count.keys(), keys, count.revision()));
      }
    }
    return all;
  }
}
