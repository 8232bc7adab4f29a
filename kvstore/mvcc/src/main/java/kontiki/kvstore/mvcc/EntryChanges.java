package kontiki.kvstore.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the changes of one entry for watchers. If they are too large it keeps none, and watchers
 * must read them from the history. The same holds for their previous values. Not thread-safe.
 */
final class EntryChanges {
  private record Pending(StoredVersion version, @Nullable IndexEntry old) {}

  private final long maxBytes;
  private final List<Pending> pending = new ArrayList<>();
  private long bytes;
  private long previousBytes;
  private boolean complete;

  EntryChanges(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(StoredVersion version, @Nullable IndexEntry old) {
    bytes += version.bytes().length + Change.OBJECT_BYTES;
    previousBytes += old == null ? 0 : old.keyValueBytes();
    if (bytes <= maxBytes) {
      pending.add(new Pending(version, old));
    } else {
      pending.clear();
    }
  }

  /** Forgets the changes of a command that was undone. */
  void removeAfter(long revision) {
    while (!pending.isEmpty() && pending.getLast().version().revision().main() > revision) {
      pending.removeLast();
    }
  }

  /**
   * @param withPrevious whether to read the previous values
   */
  List<Change> finish(EngineView view, boolean withPrevious) {
    complete =
        bytes <= maxBytes && (previousBytes == 0 || (withPrevious && previousBytes <= maxBytes));
    List<Change> changes = new ArrayList<>(pending.size());
    for (Pending change : pending) {
      IndexEntry old = change.old();
      StoredVersion previous =
          complete && old != null ? VersionTables.read(view, old.revision()) : null;
      changes.add(new Change(change.version(), previous));
    }
    return changes;
  }

  /** Returns whether {@link #finish} returned all changes, with their previous values. */
  boolean isComplete() {
    return complete;
  }
}
