package kontiki.orchestrator.apiserver.cache;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of one resource in revision order, with consecutive sequence numbers. The
 * oldest is dropped at {@link #MAX_CAPACITY} changes, or earlier for large objects, because the
 * buffer retains old versions only for watchers. Not thread-safe: guarded by the cache's lock.
 */
final class EventRingBuffer {
  /** How far a watcher may fall behind before it must relist. */
  static final int MAX_CAPACITY = 8_192;

  /** The history of one resource may use the maximum heap size divided by this value. */
  private static final int HEAP_DIVISOR = 32;

  private static final int INITIAL_CAPACITY = 64;

  private final long maxBytes;
  private long bytes;

  private @Nullable WatchCacheEvent[] ring = new @Nullable WatchCacheEvent[INITIAL_CAPACITY];
  private long first;
  private long next;
  private long completeAfter;

  /** Creates a buffer that holds the changes after the given revision. */
  EventRingBuffer(long completeAfter) {
    this(completeAfter, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
  }

  EventRingBuffer(long completeAfter, long maxBytes) {
    this.completeAfter = completeAfter;
    this.maxBytes = maxBytes;
  }

  void add(WatchCacheEvent change) {
    if (next - first == ring.length) {
      if (ring.length < MAX_CAPACITY) {
        grow();
      } else {
        dropFirst();
      }
    }
    ring[index(next)] = change;
    next++;
    bytes += bytes(change);
    trimTo(maxBytes);
  }

  /** Drops the oldest changes until the rest fit, but keeps the latest. */
  void trimTo(long limitBytes) {
    while (bytes > limitBytes && next - first > 1) {
      dropFirst();
    }
  }

  /** Drops the changes before a revision. */
  void dropBefore(long revision) {
    while (first < next && at(first).revision() < revision) {
      dropFirst();
    }
  }

  long bytes() {
    return bytes;
  }

  private void dropFirst() {
    WatchCacheEvent oldest = at(first);
    completeAfter = oldest.revision();
    bytes -= bytes(oldest);
    ring[index(first)] = null;
    first++;
  }

  /**
   * Returns the memory that a change retains before compression. The previous version may be much
   * larger, and in no other change.
   */
  private static long bytes(WatchCacheEvent change) {
    CachedObject previous = change.previous();
    return Math.max(change.object().size(), previous == null ? 0 : previous.size());
  }

  private void grow() {
    Object[] old = Arrays.copyOf(ring, ring.length);
    int oldLength = ring.length;
    ring = new @Nullable WatchCacheEvent[Math.min(MAX_CAPACITY, oldLength * 2)];
    for (long i = first; i < next; i++) {
      ring[index(i)] = (WatchCacheEvent) old[(int) (i % oldLength)];
    }
  }

  private int index(long sequence) {
    return (int) (sequence % ring.length);
  }

  WatchCacheEvent at(long sequence) {
    return Objects.requireNonNull(ring[index(sequence)]);
  }

  /** Returns the sequence number of the next change. */
  long next() {
    return next;
  }

  /** Returns the oldest retained sequence number. */
  long first() {
    return first;
  }

  long completeAfter() {
    return completeAfter;
  }

  /** Returns the sequence number of the first change after a revision. */
  long firstAfter(long revision) {
    long low = first;
    long high = next;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (at(middle).revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
