package kontiki.node.kubelet.pod;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Starts a burst of pods a few at a time, in order of arrival. Starting a pod is CPU-bound, so pods
 * that all start together are all as late as the last. A slot expires, so that a pod that waits for
 * a volume or the network does not hold up the others. Thread-safe.
 */
final class PodStartLimiter {
  private static final Duration MAX_HOLD = Duration.ofMillis(1500);
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);

  private final Semaphore slots;
  private final Duration maxHold;
  private final Duration maxWait;

  /** The permission to start a pod. */
  interface Slot {
    Slot NONE = () -> {};

    /** Idempotent. */
    void release();
  }

  PodStartLimiter() {
    this(2 * Runtime.getRuntime().availableProcessors(), MAX_HOLD, MAX_WAIT);
  }

  PodStartLimiter(int slots, Duration maxHold, Duration maxWait) {
    this.slots = new Semaphore(slots, true);
    this.maxHold = maxHold;
    this.maxWait = maxWait;
  }

  /** Waits for a slot. After the maximum wait, the pod starts with {@link Slot#NONE}. */
  Slot acquire() throws InterruptedException {
    if (!slots.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
      return Slot.NONE;
    }
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    var _ =
        released
            .completeOnTimeout(true, maxHold.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(slots::release);
    return () -> released.complete(true);
  }
}
