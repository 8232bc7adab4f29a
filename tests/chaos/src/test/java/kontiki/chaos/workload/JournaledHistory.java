package kontiki.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import kontiki.chaos.history.Change;

/**
 * A history in which each write also stores its ID under a key of its own. Those keys give the
 * order of all writes after any compaction, so checking it needs no search. Clients add to it from
 * any thread. Times are from {@link System#nanoTime}.
 */
final class JournaledHistory {
  /** Creates the key if {@code version} is 0, and otherwise deletes that version. */
  record Write(String id, String key, long version, long sentNanos) {
    Change change(long revision) {
      return version == 0
          ? new Change(revision, Change.Kind.PUT, key, id)
          : new Change(revision, Change.Kind.DELETE, key, "");
    }
  }

  sealed interface Result {
    record Applied(Write write) implements Result {}

    record Conflicted(Write write) implements Result {}

    /** The modification revision of each key. */
    record Listed(Map<String, Long> versions) implements Result {}
  }

  record Response(long sentNanos, long receivedNanos, long revision, Result result) {}

  /** The changes that one watch received, from its start revision until it was compacted. */
  record Watched(long start, Queue<Change> changes) {}

  /** How many writes took effect, had no response, and were also seen by no watch. */
  record Counts(int applied, int unacknowledged, int unobserved) {}

  final Map<String, Write> writes = new ConcurrentHashMap<>();
  final Queue<Response> responses = new ConcurrentLinkedQueue<>();
  final Queue<Watched> watches = new ConcurrentLinkedQueue<>();

  /**
   * Fails unless the history is linearizable.
   *
   * @param journal the ID stored at each revision after the first
   */
  Counts checkCalls(NavigableMap<Long, String> journal) {
    List<Map<String, Long>> states = replay(journal);
    Set<String> applied = new HashSet<>(journal.values());
    Set<Long> unacknowledged = new HashSet<>(journal.keySet());
    for (Response response : responses) {
      assertThat(response.revision()).as("%s", response).isLessThan(states.size());
      Map<String, Long> state = states.get((int) response.revision());
      boolean isExplained =
          switch (response.result()) {
            case Result.Applied(Write write) ->
                write.id().equals(journal.get(response.revision()))
                    && unacknowledged.remove(response.revision());
            case Result.Conflicted(Write write) ->
                !applied.contains(write.id())
                    && state.getOrDefault(write.key(), 0L) != write.version();
            case Result.Listed(var versions) -> versions.equals(state);
          };
      assertThat(isExplained).as("%s, while the state was %s", response, state).isTrue();
    }
    checkRealTime(journal);
    Set<Long> unobserved = new HashSet<>(unacknowledged);
    watches.forEach(watch -> watch.changes().forEach(each -> unobserved.remove(each.revision())));
    return new Counts(journal.size(), unacknowledged.size(), unobserved.size());
  }

  /** Fails if a watch skipped, repeated or changed an event. */
  void checkWatches(NavigableMap<Long, String> journal) {
    for (Watched watch : watches) {
      long revision = watch.start();
      for (Change change : watch.changes()) {
        assertThat(change)
            .as("the watch from revision %d", watch.start())
            .isEqualTo(writes.get(journal.get(revision)).change(revision));
        revision++;
      }
    }
  }

  /** Returns the state at each revision. Each must be one write whose condition was true. */
  private List<Map<String, Long>> replay(NavigableMap<Long, String> journal) {
    List<Map<String, Long>> states = new ArrayList<>(List.of(Map.of(), Map.of()));
    journal.forEach((revision, id) -> {
      assertThat(revision).as("the next revision").isEqualTo(states.size());
      Write write = writes.get(id);
      Map<String, Long> state = new HashMap<>(states.getLast());
      Long before =
          write.version() == 0 ? state.put(write.key(), revision) : state.remove(write.key());
      assertThat(before == null ? 0 : before)
          .as("%s at %d", write, revision)
          .isEqualTo(write.version());
      states.add(state);
    });
    return states;
  }

  /** No call may take effect before one whose response was received before it was sent. */
  private void checkRealTime(NavigableMap<Long, String> journal) {
    NavigableMap<Long, Long> reached = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
    responses.forEach(each -> reached.merge(each.receivedNanos(), each.revision(), Math::max));
    long highest = 0;
    for (var entry : reached.entrySet()) {
      highest = Math.max(highest, entry.getValue());
      entry.setValue(highest);
    }
    for (Response each : responses) {
      assertThat(each.revision())
          .as("%s", each)
          .isGreaterThanOrEqualTo(reached.lowerEntry(each.sentNanos()).getValue());
    }
    journal.forEach((revision, id) ->
        assertThat(revision)
            .as("%s", writes.get(id))
            .isGreaterThan(reached.lowerEntry(writes.get(id).sentNanos()).getValue()));
  }
}
