package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.kvstore.api.KeyRange;

/**
 * Finds the watchers of a key. Watchers of the same key or range form a group, so that a change is
 * matched once for all of them. Not thread-safe.
 */
final class WatcherIndex {
  private final Map<KeyRange, Group> groups = new HashMap<>();
  private final KeyRangeTree<Group> ranges = new KeyRangeTree<>();

  /** The watchers of one key or range. */
  static final class Group {
    private final Set<Watcher> watchers = new LinkedHashSet<>(2);

    Set<Watcher> watchers() {
      return watchers;
    }
  }

  Group groupOf(Watcher watcher) {
    return Objects.requireNonNull(groups.get(watcher.range()));
  }

  void add(Watcher watcher) {
    KeyRange range = watcher.range();
    Group group = groups.computeIfAbsent(range, _ -> new Group());
    if (group.watchers.isEmpty() && !range.isSingle()) {
      ranges.add(range, group);
    }
    group.watchers.add(watcher);
  }

  void remove(Watcher watcher) {
    KeyRange range = watcher.range();
    Group group = groups.get(range);
    if (group != null && group.watchers.remove(watcher) && group.watchers.isEmpty()) {
      groups.remove(range);
      ranges.remove(range);
    }
  }

  void forEachGroup(ByteString key, Consumer<Group> action) {
    Group exact = groups.get(KeyRange.single(key));
    if (exact != null) {
      action.accept(exact);
    }
    ranges.forEachContaining(key, action);
  }

  List<Watcher> all() {
    List<Watcher> all = new ArrayList<>();
    groups.values().forEach(group -> all.addAll(group.watchers));
    return all;
  }
}
