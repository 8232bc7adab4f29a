package kontiki.kvstore.server.watch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.server.watch.WatcherIndex.Group;

/** Collects, in order, the changes in the range of each group of watchers. Not thread-safe. */
final class ChangeMatches {
  /** Overlapping ranges multiply the matches, so their number needs its own limit. */
  private static final int MAX_MATCHES = 500_000;

  private final Map<Group, List<Change>> changes = new LinkedHashMap<>();
  private int count;

  /** Returns whether the change is in the range of any watcher. */
  boolean add(Change change, WatcherIndex watchers) {
    int before = count;
    watchers.forEachGroup(
        change.key(),
        group -> {
          changes.computeIfAbsent(group, _ -> new ArrayList<>()).add(change);
          count++;
        });
    return count > before;
  }

  boolean isFull() {
    return count >= MAX_MATCHES;
  }

  /** Returns the groups that have changes. */
  Set<Group> groups() {
    return changes.keySet();
  }

  List<Change> of(Group group) {
    return changes.getOrDefault(group, List.of());
  }
}
