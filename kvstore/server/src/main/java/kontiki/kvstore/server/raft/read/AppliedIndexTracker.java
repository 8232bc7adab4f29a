package kontiki.kvstore.server.raft.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/** Tracks this member's applied index and lets callers wait for an index. Thread-safe. */
public final class AppliedIndexTracker {
  private static final CompletableFuture<Void> REACHED = CompletableFuture.completedFuture(null);

  private final ReentrantLock lock = new ReentrantLock();
  private final TreeMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();
  private volatile long applied = -1;

  boolean hasReached(long index) {
    return applied >= index;
  }

  /** Completes on the apply thread once the entry at {@code index} is applied locally. */
  CompletableFuture<Void> reaches(long index) {
    if (applied >= index) {
      return REACHED;
    }
    lock.lock();
    try {
      return applied >= index
          ? REACHED
          : waiters.computeIfAbsent(index, _ -> new CompletableFuture<>());
    } finally {
      lock.unlock();
    }
  }

  public void advance(long index) {
    List<CompletableFuture<Void>> reached;
    lock.lock();
    try {
      applied = Math.max(applied, index);
      if (waiters.isEmpty() || waiters.firstKey() > index) {
        return;
      }
      Map<Long, CompletableFuture<Void>> head = waiters.headMap(index, true);
      reached = new ArrayList<>(head.values());
      head.clear();
    } finally {
      lock.unlock();
    }
    reached.forEach(future -> future.complete(null));
  }
}
