package kontiki.kvstore.mvcc;

import java.util.BitSet;

/**
 * Tells a scan of the history which versions had been replaced by some revision. One pass over
 * {@link Table#SUPERSEDED} fills a filter of fixed size, which saves the lookup for most others.
 */
final class SupersededVersions {
  private static final int FILTER_BITS = 1 << 22;

  private final EngineView view;
  private final long upTo;
  private final BitSet filter = new BitSet();

  /**
   * @param writtenUpTo the newest revision of any version that will be looked up
   */
  SupersededVersions(EngineView view, long writtenUpTo, long upTo) {
    this.view = view;
    this.upTo = upTo;
    if (writtenUpTo <= 0) {
      return;
    }
    try (Cursor cursor = view.cursor(Table.SUPERSEDED, new byte[0], null)) {
      for (; cursor.valid(); cursor.next()) {
        Revision written = MvccOldVersionKey.revisionOf(cursor.key());
        if (written.main() <= writtenUpTo) {
          filter.set(bit(written));
        }
      }
    }
  }

  boolean contains(StoredVersion version) {
    if (!filter.get(bit(version.revision()))) {
      return false;
    }
    byte[] key = new MvccOldVersionKey(version.key().toByteArray(), version.revision()).encode();
    byte[] successor = view.get(Table.SUPERSEDED, key);
    return successor != null && Revision.decode(successor).main() <= upTo;
  }

  private static int bit(Revision revision) {
    return (int) (revision.main() + 40_503L * revision.sub()) & (FILTER_BITS - 1);
  }
}
