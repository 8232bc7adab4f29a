package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import kontiki.kvstore.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Iterates, in key order, over the versions in a key range that were current at one revision. For
 * the latest revision this is one sequential scan. For an older revision it merges two scans: the
 * keys whose latest version is old enough, and the superseded versions that were current then.
 * Holds one version in memory. Not thread-safe.
 */
final class VersionIterator implements AutoCloseable {
  /** The revision that selects the latest state, including pending writes. */
  static final long HEAD = Long.MAX_VALUE;

  private final EngineView view;
  private final long atRevision;
  private final Cursor latest;
  private final @Nullable Cursor superseded;
  private byte @Nullable [] newest;
  private @Nullable MvccOldVersionKey old;
  private boolean started;
  private byte @Nullable [] current;

  private VersionIterator(EngineView view, KeyRange range, long atRevision) {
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

  static VersionIterator open(EngineView view, KeyRange range, long atRevision) {
    return new VersionIterator(view, range, atRevision);
  }

  /** Returns the latest version of a key, or null if the key does not exist. */
  static @Nullable StoredVersion latest(EngineView view, ByteString key) {
    byte[] bytes = view.get(Table.LATEST, key.toByteArray());
    return bytes == null ? null : StoredVersion.parse(bytes);
  }

  /** Advances to the next version. Returns false at the end. */
  boolean next() {
    if (superseded == null) {
      if (started && latest.valid()) {
        latest.next();
      }
      started = true;
      current = null;
      return latest.valid();
    }
    return nextMerged(superseded);
  }

  StoredVersion version() {
    byte[] bytes = current;
    if (bytes == null) {
      bytes = latest.value();
      current = bytes;
    }
    return StoredVersion.parse(bytes);
  }

  @Override
  public void close() {
    latest.close();
    if (superseded != null) {
      superseded.close();
    }
  }

  private boolean nextMerged(Cursor superseded) {
    if (!started) {
      started = true;
      newest = nextLatest();
      old = nextSuperseded(superseded);
    }
    if (newest == null && old == null) {
      return false;
    }
    boolean oldFirst =
        old != null && (newest == null || Arrays.compareUnsigned(old.key(), latest.key()) < 0);
    if (oldFirst && old != null) {
      current = history(old.revision());
      old = nextSuperseded(superseded);
    } else {
      current = newest;
      latest.next();
      newest = nextLatest();
    }
    return true;
  }

  /** Returns the next latest version not newer than the revision, and leaves the cursor on it. */
  private byte @Nullable [] nextLatest() {
    for (; latest.valid(); latest.next()) {
      byte[] bytes = latest.value();
      if (StoredVersion.modRevision(bytes) <= atRevision) {
        return bytes;
      }
    }
    return null;
  }

  /**
   * Returns the next superseded version that was current at the revision, and moves the cursor past
   * its key.
   */
  private @Nullable MvccOldVersionKey nextSuperseded(Cursor superseded) {
    while (superseded.valid()) {
      byte[] key = MvccOldVersionKey.decode(superseded.key()).key();
      MvccOldVersionKey found = null;
      superseded.seek(MvccOldVersionKey.notAfter(key, atRevision));
      if (superseded.valid()) {
        MvccOldVersionKey candidate = MvccOldVersionKey.decode(superseded.key());
        boolean valid = Revision.decode(superseded.value()).main() > atRevision;
        found = valid && Arrays.equals(candidate.key(), key) ? candidate : null;
      }
      superseded.seek(MvccOldVersionKey.afterAll(key));
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private byte[] history(Revision revision) {
    byte[] bytes = view.get(Table.HISTORY, revision.encode());
    if (bytes == null) {
      throw new IllegalStateException("the history is missing revision " + revision);
    }
    return bytes;
  }

  /** Returns the exclusive upper bound of the range, or null if it is unbounded. */
  static byte @Nullable [] upperBound(KeyRange range, byte[] from) {
    if (range.isSingle()) {
      return Arrays.copyOf(from, from.length + 1);
    }
    return range.isUnbounded() ? null : range.end().toByteArray();
  }
}
