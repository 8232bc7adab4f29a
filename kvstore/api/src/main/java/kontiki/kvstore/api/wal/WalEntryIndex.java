package kontiki.kvstore.api.wal;

import java.util.Arrays;

/**
 * Maps each raft log index to its WAL file and offset, at 8 bytes per entry, so that entry data
 * need not stay in memory.
 */
final class WalEntryIndex {
  private static final int OFFSET_BITS = 44;

  private long[] positions = new long[1024];
  private long first = 1;
  private int count;

  /**
   * Records an entry, replacing any with the same or a higher index.
   *
   * @return false if preceding entries are missing
   */
  boolean add(long index, int file, long offset) {
    if (index < 1 || (count > 0 && index > first + count)) {
      return false;
    }
    if (count == 0 || index < first) {
      first = index;
      count = 0;
    }
    count = (int) (index - first);
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, 2 * count);
    }
    positions[count++] = (long) file << OFFSET_BITS | offset;
    return true;
  }

  /** Drops all entries, because a snapshot from another member supersedes them. */
  void clear() {
    count = 0;
  }

  long first() {
    return first;
  }

  /** Returns the last index, or {@code first() - 1} if there are no entries. */
  long last() {
    return first + count - 1;
  }

  int file(long index) {
    return (int) (position(index) >>> OFFSET_BITS);
  }

  long offset(long index) {
    return position(index) & (1L << OFFSET_BITS) - 1;
  }

  private long position(long index) {
    if (index < first || index > last()) {
      throw new IllegalArgumentException("entry " + index + " is not in the log");
    }
    return positions[(int) (index - first)];
  }
}
