package kontiki.kvstore.mvcc;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks, during a history scan, whether a version was superseded at a revision. After many
 * lookups, one pass over {@link Table#SUPERSEDED} fills a filter of fixed size, which saves most
 * further ones.
 */
final class SupersededVersions {
  private static final int FILTER_BITS = 1 << 22;
  static final int LOOKUPS_BEFORE_FILTER = 256;

  private final EngineView view;
  private final long writtenUpTo;
  private final long upTo;
  private @Nullable BitSet filter;
  private int lookups;

  /**
   * @param writtenUpTo the newest revision of any version that will be looked up
   */
  SupersededVersions(EngineView view, long writtenUpTo, long upTo) {
    this.view = view;
    this.writtenUpTo = writtenUpTo;
    this.upTo = upTo;
  }

  boolean contains(StoredVersion version) {
    if (filter == null && ++lookups > LOOKUPS_BEFORE_FILTER) {
      filter = readFilter();
    }
    if (filter != null && !filter.get(bit(version.revision()))) {
      return false;
    }
    byte[] key = new MvccOldVersionKey(version.key().toByteArray(), version.revision()).encode();
    byte[] successor = view.get(Table.SUPERSEDED, key);
    return successor != null && Revision.decode(successor).main() <= upTo;
  }

  private BitSet readFilter() {
    BitSet bits = new BitSet();
    try (Cursor cursor = view.cursor(Table.SUPERSEDED, new byte[0], null)) {
      for (; cursor.valid(); cursor.next()) {
        Revision written = MvccOldVersionKey.revisionOf(cursor.key());
        if (written.main() <= writtenUpTo) {
          bits.set(bit(written));
        }
      }
    }
    return bits;
  }

  private static int bit(Revision revision) {
    return (int) (revision.main() + 40_503L * revision.sub()) & (FILTER_BITS - 1);
  }
}
