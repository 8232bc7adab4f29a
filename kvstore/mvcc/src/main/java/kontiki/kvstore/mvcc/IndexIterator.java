package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import kontiki.kvstore.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Iterates, in key order, over the keys in a range that existed at one revision, without reading
 * values. For the latest revision this is one sequential scan. For an older revision it merges two
 * scans: the keys whose latest version is old enough, and the superseded versions that were current
 * then. Not thread-safe.
 */
final class IndexIterator implements AutoCloseable {
  /** The revision that selects the latest state, including pending writes. */
  static final long HEAD = Long.MAX_VALUE;

  /** A seek costs about as much as this many steps. */
  private static final int STEPS_BEFORE_SEEK = 4;

  private final EngineView view;
  private final long atRevision;
  private final Cursor latest;
  private final @Nullable Cursor superseded;
  private @Nullable IndexEntry nextLatest;
  private @Nullable IndexEntry nextSuperseded;
  private byte[] supersededKey = new byte[0];
  private int stepsOnKey;

  IndexIterator(EngineView view, KeyRange range, long atRevision) {
    this.view = view;
    this.atRevision = atRevision;
    byte[] from = range.key().toByteArray();
    byte @Nullable [] to = upperBound(range, from);
    this.latest = view.cursor(Table.LATEST, from, to);
    this.superseded =
        atRevision == HEAD
            ? null
            : view.cursor(
                Table.SUPERSEDED,
                MvccOldVersionKey.beforeAll(from),
                to == null ? null : MvccOldVersionKey.beforeAll(to));
  }

  /** Returns the next key, or null at the end. */
  @Nullable IndexEntry next() {
    if (superseded == null) {
      return readLatest();
    }
    IndexEntry current = nextLatest == null ? readLatest() : nextLatest;
    IndexEntry old = nextSuperseded == null ? readSuperseded(superseded) : nextSuperseded;
    boolean oldFirst =
        old != null && (current == null || KeyRange.compare(old.key(), current.key()) < 0);
    nextLatest = oldFirst ? current : null;
    nextSuperseded = oldFirst ? null : old;
    return oldFirst ? old : current;
  }

  /** Returns whether the range had any key. Must be the only call on this iterator. */
  boolean findsAny() {
    return readLatest() != null || (superseded != null && readSuperseded(superseded) != null);
  }

  /** Moves to the end, and returns the number of keys that it passed. */
  long countRemaining() {
    long count = (nextLatest == null ? 0 : 1) + (nextSuperseded == null ? 0 : 1);
    nextLatest = null;
    nextSuperseded = null;
    for (; latest.valid(); latest.next()) {
      if (superseded == null
          || IndexEntry.decode(ByteString.EMPTY, latest.value(), 0).revision().main()
              <= atRevision) {
        count++;
      }
    }
    while (superseded != null && readSuperseded(superseded) != null) {
      count++;
    }
    return count;
  }

  @Override
  public void close() {
    latest.close();
    if (superseded != null) {
      superseded.close();
    }
  }

  private @Nullable IndexEntry readLatest() {
    while (latest.valid()) {
      IndexEntry entry =
          IndexEntry.decode(UnsafeByteOperations.unsafeWrap(latest.key()), latest.value(), 0);
      latest.next();
      if (entry.revision().main() <= atRevision) {
        return entry;
      }
    }
    return null;
  }

  /** A key's versions are sorted newest first, and at most one was current at the revision. */
  private @Nullable IndexEntry readSuperseded(Cursor cursor) {
    while (cursor.valid()) {
      MvccOldVersionKey old = MvccOldVersionKey.decode(cursor.key());
      stepsOnKey = Arrays.equals(old.key(), supersededKey) ? stepsOnKey + 1 : 0;
      supersededKey = old.key();
      byte[] value = old.revision().main() > atRevision ? null : cursor.value();
      if (stepsOnKey < STEPS_BEFORE_SEEK) {
        cursor.next();
      } else if (value == null) {
        cursor.seek(MvccOldVersionKey.notAfter(old.key(), atRevision));
      } else {
        cursor.seek(MvccOldVersionKey.afterAll(old.key()));
      }
      if (value != null && Revision.decode(value).main() > atRevision) {
        return VersionTables.superseded(view, old, value);
      }
    }
    return null;
  }

  /** Returns the exclusive upper bound of the range, or null if it is unbounded. */
  private static byte @Nullable [] upperBound(KeyRange range, byte[] from) {
    if (range.isEmpty()) {
      return from;
    }
    if (range.isSingle()) {
      return Arrays.copyOf(from, from.length + 1);
    }
    return range.isUnbounded() ? null : range.end().toByteArray();
  }
}
