package kontiki.kvstore.server.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import kontiki.base.text.Units;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import kontiki.kvstore.server.telemetry.LogRateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One budget for the requests and responses of all calls, by gRPC or JSON. Each call charges it
 * through its {@link CallMemory} before it allocates. Watchers and leases, which last longer than a
 * request, can use half of it. Thread-safe.
 */
public final class ClientMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

  /** How long a call waits for other calls to free memory before it is refused. */
  static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private record Waiter(long bytes, CompletableFuture<Boolean> charged) {}

  private final long maxResponseBytes;
  private final long limitBytes;
  private final TaskScheduler scheduler;
  private final LogRateLimiter warnings = new LogRateLimiter(1);

  @GuardedBy("this")
  private final Set<Waiter> waiting = new LinkedHashSet<>();

  @GuardedBy("this")
  private long usedBytes;

  @GuardedBy("this")
  private long lastingBytes;

  /**
   * @param maxResponseBytes the memory for one response. The budget is a third larger, so that
   *     other calls continue beside the largest response.
   */
  ClientMemory(long maxResponseBytes, TaskScheduler scheduler) {
    this.maxResponseBytes = maxResponseBytes;
    this.limitBytes = maxResponseBytes + maxResponseBytes / 3;
    this.scheduler = scheduler;
  }

  /** Returns a budget of a third of the heap, or more if {@code --max-range-bytes} needs it. */
  public static ClientMemory forHeap(long maxRangeBytes) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return new ClientMemory(Math.max(heapBytes / 4, maxRangeBytes), TaskScheduler.system());
  }

  long maxResponseBytes() {
    return maxResponseBytes;
  }

  synchronized long usedBytes() {
    return usedBytes;
  }

  /** Returns whether another watcher or lease of this size is allowed. */
  public synchronized boolean hasRoomForLasting(long bytes) {
    return lastingBytes + bytes <= limitBytes / 2;
  }

  /** Records that watchers or leases use more memory, or less if the number is negative. */
  public void addLasting(long bytes) {
    synchronized (this) {
      lastingBytes += bytes;
    }
    admitWaiting();
  }

  synchronized boolean tryCharge(long bytes) {
    // Leases from other members, or from a start with a larger heap, can exceed their half.
    if (usedBytes + bytes > limitBytes - Math.min(lastingBytes, limitBytes / 2)) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  /** Charges the bytes as soon as they fit. Completes with false after {@link #MAX_WAIT}. */
  CompletableFuture<Boolean> charge(long bytes) {
    Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
    synchronized (this) {
      if (tryCharge(bytes)) {
        return CompletableFuture.completedFuture(true);
      }
      waiting.add(waiter);
    }
    return scheduler
        .completeOnTimeout(waiter.charged(), false, MAX_WAIT.toNanos())
        .whenComplete((_, _) -> stopWaiting(waiter));
  }

  private synchronized void stopWaiting(Waiter waiter) {
    waiting.remove(waiter);
  }

  void release(long bytes) {
    if (bytes == 0) {
      return;
    }
    synchronized (this) {
      usedBytes -= bytes;
    }
    admitWaiting();
  }

  /** A small charge may overtake a large one that does not fit yet. */
  private void admitWaiting() {
    List<Waiter> admitted = new ArrayList<>();
    synchronized (this) {
      for (var calls = waiting.iterator(); calls.hasNext(); ) {
        var call = calls.next();
        if (tryCharge(call.bytes())) {
          admitted.add(call);
          calls.remove();
        }
      }
    }
    for (var call : admitted) {
      if (!call.charged().complete(true)) {
        release(call.bytes());
      }
    }
  }

  /** Returns the error for a call that did not get its memory, and logs what to do about it. */
  public EtcdError refuse() {
    if (warnings.tryAcquire(scheduler.nanoTime()) >= 0) {
      LOG.warn(
          "refusing requests, because other requests, unread responses, watchers or leases use the"
              + " {} of memory for clients; send fewer large requests at once, or raise the heap"
              + " with -Xmx",
          Units.formatSize(limitBytes));
    }
    return EtcdError.REQUEST_TOO_MANY_REQUESTS;
  }
}
