package kontiki.chaos.kubernetes.checker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.chaos.history.Change;
import org.jspecify.annotations.Nullable;

/** Indexes the store's change log by object. An object does not exist before its first change. */
final class ChaosObjectHistoryIndex {
  private final Map<String, TreeMap<Long, Change>> byKey = new HashMap<>();

  ChaosObjectHistoryIndex(List<Change> changes) {
    for (var change : changes) {
      byKey.computeIfAbsent(change.key(), _ -> new TreeMap<>()).put(change.revision(), change);
    }
  }

  private TreeMap<Long, Change> of(String key) {
    return byKey.getOrDefault(key, new TreeMap<>());
  }

  /** Returns the change at exactly this revision. */
  Optional<Change> at(String key, long revision) {
    return Optional.ofNullable(of(key).get(revision));
  }

  Optional<Change> after(String key, long revision) {
    return value(of(key).higherEntry(revision));
  }

  /** Returns the version that this revision replaced, or 0 if the object did not exist. */
  long replacedBy(String key, long revision) {
    return version(of(key).lowerEntry(revision));
  }

  /** Returns the object's version as of a revision, or 0 if it did not exist. */
  long versionAt(String key, long revision) {
    return version(of(key).floorEntry(revision));
  }

  private static Optional<Change> value(Map.@Nullable Entry<Long, Change> entry) {
    return Optional.ofNullable(entry).map(Map.Entry::getValue);
  }

  private static long version(Map.@Nullable Entry<Long, Change> entry) {
    return value(entry)
        .filter(change -> change.kind() == Change.Kind.PUT)
        .map(Change::revision)
        .orElse(0L);
  }

  /** Returns all objects of a resource at a revision, in the format of a recorded list. */
  String list(String resource, long revision) {
    String prefix = resource + "/";
    return byKey.keySet().stream()
        .filter(key -> key.startsWith(prefix) && versionAt(key, revision) > 0)
        .sorted()
        .map(key -> key.substring(prefix.length()) + "@" + versionAt(key, revision))
        .collect(Collectors.joining(" "));
  }
}
