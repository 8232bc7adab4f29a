package kontiki.orchestrator.apiserver.limits;

import java.util.HashMap;
import java.util.Map;

/**
 * A part of the heap, of which one user gets about half. A share may grow by any amount while there
 * is room left, so that a large response neither waits forever nor is impossible. Not thread-safe:
 * {@link ResponseMemoryBudget} guards it.
 */
final class SharedMemory {
  private final long limitBytes;
  private final Map<String, Long> bytesByUser = new HashMap<>();
  private long usedBytes;

  SharedMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  Share newShare() {
    return new Share();
  }

  boolean isExceeded() {
    return usedBytes > limitBytes;
  }

  /** What one request holds. All calls must name the same user. */
  final class Share {
    private volatile long bytes;

    /** May be called without the lock. */
    long bytes() {
      return bytes;
    }

    /**
     * @param countsOtherUsers false if only the user's own requests can keep this one waiting
     */
    boolean canGrow(String user, boolean countsOtherUsers) {
      return bytesByUser.getOrDefault(user, 0L) - bytes < limitBytes / 2
          && (!countsOtherUsers || usedBytes - bytes < limitBytes);
    }

    void set(String user, long newBytes) {
      long growth = newBytes - bytes;
      if (growth != 0) {
        bytes = newBytes;
        usedBytes += growth;
        bytesByUser.merge(user, growth, (a, b) -> a + b == 0 ? null : a + b);
      }
    }
  }
}
