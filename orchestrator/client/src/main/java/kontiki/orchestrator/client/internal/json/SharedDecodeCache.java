package kontiki.orchestrator.client.internal.json;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the watches of one process decode an event once, when they receive the same bytes at about
 * the same time. Each watch still reads its own authorized stream, and the decoded values must
 * never be modified. Entries are weak references, so the cache keeps no event in memory.
 * Thread-safe.
 */
public final class SharedDecodeCache<V> {
  private static final int SLOTS = 4096;

  private final AtomicReferenceArray<WeakReference<Entry<V>>> slots =
      new AtomicReferenceArray<>(SLOTS);

  private static final class Entry<V> {
    private final byte[] bytes;
    private @Nullable V value;

    Entry(byte[] bytes) {
      this.bytes = bytes;
    }

    /** A second watch waits here for the first, which takes less CPU than decoding again. */
    synchronized V value(Function<byte[], V> decoder) {
      if (value == null) {
        value = decoder.apply(bytes.clone());
      }
      return value;
    }
  }

  /**
   * Returns the value of these bytes, which the caller must not change afterwards.
   *
   * @param decoder gets its own copy of the bytes, and must not block; its exceptions are not
   *     cached
   */
  public V decode(byte[] bytes, Function<byte[], V> decoder) {
    int slot = Arrays.hashCode(bytes) & (SLOTS - 1);
    WeakReference<Entry<V>> reference = slots.get(slot);
    Entry<V> entry = reference == null ? null : reference.get();
    if (entry == null || !Arrays.equals(entry.bytes, bytes)) {
      entry = new Entry<>(bytes);
      slots.set(slot, new WeakReference<>(entry));
    }
    return entry.value(decoder);
  }
}
