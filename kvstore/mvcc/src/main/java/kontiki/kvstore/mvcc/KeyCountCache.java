package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the number of keys in recently counted ranges. Each response has the count of its whole
 * range, so every page of a list would otherwise scan all remaining keys. A count also serves for
 * nearby revisions, through a journal of the last creations and deletions. Thread-safe.
 */
final class KeyCountCache {
  private static final int MAX_RANGES = 256;
  private static final int MAX_RANGE_BYTES = 2 << 10;
  private static final int JOURNAL_ENTRY_BYTES = 80;

  private record Count(long revision, long keys) {}

  private record JournalEntry(long revision, ByteString key, int delta) {}

  private final long maxJournalBytes;
  private final LinkedHashMap<KeyRange, Count> counts = new LinkedHashMap<>();
  private final ArrayDeque<JournalEntry> journal = new ArrayDeque<>();
  private long journalBytes;

  /** The journal has all creations and deletions after this revision. */
  private long journalStart = Long.MAX_VALUE;

  KeyCountCache(long maxJournalBytes) {
    this.maxJournalBytes = maxJournalBytes;
  }

  /** Must be called for each entry, before its revisions can be read. */
  synchronized void applied(long revisionBefore, Applied applied) {
    List<Change> changes = applied.changes();
    long revision = applied.state().revision();
    journalStart =
        changes.isEmpty() && revision > revisionBefore
            ? revision
            : Math.min(journalStart, revisionBefore);
    for (Change change : changes) {
      if (change.isDelete() || change.isCreation()) {
        // A copy, because the change's key is a slice that keeps the value in memory.
        ByteString key = ByteString.copyFrom(change.key().asReadOnlyByteBuffer());
        journal.add(new JournalEntry(change.revision().main(), key, change.isDelete() ? -1 : 1));
        journalBytes += key.size() + JOURNAL_ENTRY_BYTES;
      }
      while (journalBytes > maxJournalBytes) {
        JournalEntry oldest = journal.remove();
        journalBytes -= oldest.key.size() + JOURNAL_ENTRY_BYTES;
        journalStart = Math.max(journalStart, oldest.revision);
      }
    }
  }

  /** Returns the number of keys in the range at the revision, or null if they must be counted. */
  synchronized @Nullable Long get(KeyRange range, long revision) {
    Count count = counts.get(range);
    if (count == null || count.revision == revision) {
      return count == null ? null : count.keys;
    }
    long from = Math.min(revision, count.revision);
    long to = Math.max(revision, count.revision);
    if (from < journalStart) {
      return null;
    }
    long delta = 0;
    for (Iterator<JournalEntry> entries = journal.descendingIterator(); entries.hasNext(); ) {
      JournalEntry entry = entries.next();
      if (entry.revision <= from) {
        break;
      }
      delta += entry.revision <= to && range.contains(entry.key) ? entry.delta : 0;
    }
    return revision > count.revision ? count.keys + delta : count.keys - delta;
  }

  synchronized void put(KeyRange range, long revision, long keys) {
    if (range.isSingle() || range.key().size() + range.end().size() > MAX_RANGE_BYTES) {
      return;
    }
    counts.putLast(range, new Count(revision, keys));
    if (counts.size() > MAX_RANGES) {
      counts.pollFirstEntry();
    }
  }
}
