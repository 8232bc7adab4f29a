package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.node.kubelet.plan.PodOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Passes updates and wake-ups from other threads to a pod worker, which waits on it. Thread-safe.
 */
final class PodSignals {
  /**
   * The desired state of the pod.
   *
   * @param removed whether the pod was removed from its source
   * @param early the eviction or shutdown request, or null
   */
  record Desired(Pod pod, boolean removed, @Nullable EarlyEnd early) {
    boolean deleted() {
      return removed || pod.getMetadata().getDeletionTimestamp() != null;
    }

    /**
     * Returns the grace period. A pod removed from the API server before it stopped was
     * force-deleted and gets none.
     */
    long graceSeconds() {
      long own = removed && !PodOrigin.isStatic(pod) ? 0 : ContainerLifecycle.gracePeriod(pod);
      return early == null ? own : Math.min(own, early.mostSeconds());
    }
  }

  private final InstantSource clock;

  // Guarded by this.
  private Desired desired;
  private boolean woken = true;
  private boolean closed;
  private @Nullable Thread interruptible;

  PodSignals(Pod pod, InstantSource clock) {
    this.desired = new Desired(pod, false, null);
    this.clock = clock;
  }

  synchronized Desired desired() {
    return desired;
  }

  synchronized void update(Pod pod) {
    desired = new Desired(pod, desired.removed, desired.early);
    wake();
  }

  synchronized void remove() {
    desired = new Desired(desired.pod, true, desired.early);
    wake();
  }

  /** Requests termination. The first reason is kept, and the shortest grace period applies. */
  synchronized void end(EarlyEnd end) {
    EarlyEnd first = desired.early == null ? end : desired.early;
    long seconds = Math.min(first.mostSeconds(), end.mostSeconds());
    desired = new Desired(desired.pod, desired.removed, new EarlyEnd(first.why(), seconds));
    wake();
  }

  synchronized void close() {
    closed = true;
    wake();
  }

  synchronized void wake() {
    woken = true;
    notifyAll();
    if (interruptible != null && ending()) {
      interruptible.interrupt();
    }
  }

  /** Waits until the given time or a wake-up. Returns false once closed. */
  synchronized boolean awaitUntil(Instant time) {
    try {
      while (!woken && !closed) {
        long nanos = TimeUnit.NANOSECONDS.convert(Duration.between(clock.instant(), time));
        if (nanos <= 0) {
          break;
        }
        TimeUnit.NANOSECONDS.timedWait(this, nanos);
      }
      woken = false;
      return !closed;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Runs work that is interrupted if the pod has to terminate, in which case its outcome is
   * ignored.
   *
   * @return the work's result, or true if the pod has to terminate
   */
  boolean unlessEnding(BooleanSupplier work) {
    synchronized (this) {
      if (ending()) {
        return true;
      }
      interruptible = Thread.currentThread();
    }
    try {
      boolean result = work.getAsBoolean();
      return clearInterrupt() || result;
    } catch (RuntimeException failure) {
      if (clearInterrupt()) {
        return true;
      }
      throw failure;
    }
  }

  private synchronized boolean clearInterrupt() {
    interruptible = null;
    return !closed && Thread.interrupted();
  }

  private boolean ending() {
    return desired.deleted() || desired.early != null;
  }
}
