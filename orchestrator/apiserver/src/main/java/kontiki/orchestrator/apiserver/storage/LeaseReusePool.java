package kontiki.orchestrator.apiserver.storage;

import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;

/**
 * Reuses leases for expiring keys that are written at about the same time, so that an event storm
 * does not create a lease per event. A key lives at least its TTL and at most {@link
 * #REUSE_SECONDS} longer. A lease has at most {@link #KEYS_PER_LEASE} keys. Thread-safe.
 */
final class LeaseReusePool {
  static final int REUSE_SECONDS = 60;
  static final int KEYS_PER_LEASE = 1_000;

  private record Lease(long id, long grantedNanos, int[] keys) {}

  private final LongUnaryOperator grant;
  private final ReentrantLock lock = new ReentrantLock();
  private final TreeMap<Integer, Lease> byTtl = new TreeMap<>();

  /**
   * @param grant grants a lease with the given TTL in seconds and returns its ID
   */
  LeaseReusePool(LongUnaryOperator grant) {
    this.grant = grant;
  }

  long leaseFor(int ttlSeconds) {
    lock.lock();
    try {
      Lease lease = byTtl.get(ttlSeconds);
      if (lease != null && isUsable(lease)) {
        lease.keys()[0]++;
        return lease.id();
      }
    } finally {
      lock.unlock();
    }
    long id = grant.applyAsLong(ttlSeconds + REUSE_SECONDS);
    lock.lock();
    try {
      byTtl.put(ttlSeconds, new Lease(id, System.nanoTime(), new int[] {1}));
    } finally {
      lock.unlock();
    }
    return id;
  }

  private static boolean isUsable(Lease lease) {
    long age = System.nanoTime() - lease.grantedNanos();
    return age < TimeUnit.SECONDS.toNanos(REUSE_SECONDS) && lease.keys()[0] < KEYS_PER_LEASE;
  }
}
