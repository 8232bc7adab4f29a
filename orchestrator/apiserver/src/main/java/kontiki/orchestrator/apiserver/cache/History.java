package kontiki.orchestrator.apiserver.cache;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of one resource in revision order, with consecutive sequence numbers. The
 * oldest is dropped at {@link #LIMIT} changes, or earlier for large objects, because the buffer
 * retains old versions only for watchers. Not thread-safe: guarded by the cache's lock.
 */
final class History {
  /** How far a watcher may fall behind before it must relist. */
  static final int LIMIT = 8_192;

  /** The history of one resource may use the maximum heap size divided by this value. */
  private static final int PART_OF_HEAP = 32;

  private static final int INITIAL = 64;

  private final long mostBytes;
  private long bytes;

  private @Nullable Change[] ring = new @Nullable Change[INITIAL];
  private long first;
  private long next;
  private long completeAfter;

  /** Creates a buffer that holds the changes after the given revision. */
  History(long completeAfter) {
    this(completeAfter, Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
  }

  History(long completeAfter, long mostBytes) {
    this.completeAfter = completeAfter;
    this.mostBytes = mostBytes;
  }

  void add(Change change) {
    if (next - first == ring.length) {
      if (ring.length < LIMIT) {
        grow();
      } else {
        dropFirst();
      }
    }
    ring[index(next)] = change;
    next++;
    bytes += bytes(change);
    while (bytes > mostBytes && next - first > 1) {
      dropFirst();
    }
  }

  private void dropFirst() {
    Change oldest = at(first);
    completeAfter = oldest.revision();
    bytes -= bytes(oldest);
    ring[index(first)] = null;
    first++;
  }

  /** Returns the memory that a change retains. A deletion holds two copies of the object. */
  private static long bytes(Change change) {
    int size = change.object().json().length;
    return change.type() == Change.Type.DELETED ? 2L * size : size;
  }

  private void grow() {
    Object[] old = Arrays.copyOf(ring, ring.length);
    int oldLength = ring.length;
    ring = new @Nullable Change[Math.min(LIMIT, oldLength * 2)];
    for (long i = first; i < next; i++) {
      ring[index(i)] = (Change) old[(int) (i % oldLength)];
    }
  }

  private int index(long sequence) {
    return (int) (sequence % ring.length);
  }

  Change at(long sequence) {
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
