package kontiki.orchestrator.api.tree;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A fixed-size interner of recently seen values, so that equal values share one object in memory.
 * Use it only for values that are never modified. Thread-safe: at worst, a race keeps two copies of
 * a value.
 */
public final class Interner<T> {
  private static final int BITS = 15;

  private final AtomicReferenceArray<T> slots = new AtomicReferenceArray<>(1 << BITS);

  /** Returns the cached value that equals this one, or caches and returns this one. */
  public T intern(T value) {
    int hash = 31 * value.getClass().getName().hashCode() + value.hashCode();
    int slot = (hash * 0x9E3779B9) >>> (Integer.SIZE - BITS);
    T cached = slots.get(slot);
    if (cached != null && cached.getClass() == value.getClass() && value.equals(cached)) {
      return cached;
    }
    slots.set(slot, value);
    return value;
  }
}
