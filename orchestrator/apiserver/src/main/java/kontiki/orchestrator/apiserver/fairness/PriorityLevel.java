package kontiki.orchestrator.apiserver.fairness;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.QueuingConfig;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.Ticket;
import org.jspecify.annotations.Nullable;

/**
 * The seats of one priority level and the requests waiting for them. When nothing is queued,
 * acquiring or releasing a seat is a single atomic operation; the lock is used only for queuing.
 *
 * <p>Thread-safe. No I/O or callback runs under the lock.
 */
final class PriorityLevel {
  private static final int WAITING_SHIFT = Integer.SIZE;

  private final @Nullable FairQueueSet<CountDownLatch> queues;
  private final ReentrantLock lock = new ReentrantLock();

  /** Waiting seats in the upper 32 bits, occupied seats in the lower 32 bits. */
  private final AtomicLong seats = new AtomicLong();

  private volatile int limit = 1;

  PriorityLevel(@Nullable QueuingConfig config) {
    this.queues = config == null ? null : new FairQueueSet<>(config);
  }

  /** The result of a request for seats. */
  enum Outcome {
    STARTED(""),
    NO_SEAT("concurrency-limit"),
    QUEUE_FULL("queue-full"),
    TIME_OUT("time-out");

    /** The reason label in the Kubernetes metrics. */
    final String reason;

    Outcome(String reason) {
      this.reason = reason;
    }
  }

  /** A request for seats. Confined to the request's thread. */
  final class SeatRequest {
    private final int width;
    private @Nullable Ticket<CountDownLatch> ticket;

    private SeatRequest(int width) {
      this.width = width;
    }

    /** Releases the seats. Call once, and only after {@link Outcome#STARTED}. */
    void close() {
      boolean hasWaiters = waiting(seats.addAndGet(-width)) > 0;
      if (hasWaiters || ticket != null) {
        finishAndDispatch(ticket);
      }
    }

    /** Acquires the seats if that is possible without waiting. */
    boolean tryStart() {
      long now = seats.get();
      while (waiting(now) == 0 && FairQueueSet.fits(width, inUse(now), limit)) {
        if (seats.compareAndSet(now, now + width)) {
          return true;
        }
        now = seats.get();
      }
      return false;
    }

    /** Queues the request and waits until it is dispatched or times out. */
    Outcome await(long flowHash, long timeoutNanos) throws InterruptedException {
      FairQueueSet<CountDownLatch> queueSet = queues;
      if (queueSet == null) {
        return Outcome.NO_SEAT;
      }
      Ticket<CountDownLatch> queued = enqueue(queueSet, flowHash, width);
      if (queued == null) {
        return Outcome.QUEUE_FULL;
      }
      boolean started;
      try {
        started =
            queued.waiter.await(timeoutNanos, TimeUnit.NANOSECONDS) || !cancel(queueSet, queued);
      } catch (InterruptedException e) {
        if (!cancel(queueSet, queued)) {
          ticket = queued;
          close();
        }
        throw e;
      }
      ticket = started ? queued : null;
      return started ? Outcome.STARTED : Outcome.TIME_OUT;
    }
  }

  SeatRequest newRequest(int width) {
    return new SeatRequest(width);
  }

  private static int inUse(long seats) {
    return (int) seats;
  }

  private static int waiting(long seats) {
    return (int) (seats >>> WAITING_SHIFT);
  }

  /** Returns the number of seats currently occupied or waited for. */
  int demand() {
    long now = seats.get();
    return inUse(now) + waiting(now);
  }

  int inUse() {
    return inUse(seats.get());
  }

  int limit() {
    return limit;
  }

  void limit(int newLimit) {
    limit = Math.max(1, newLimit);
    if (waiting(seats.get()) > 0) {
      finishAndDispatch(null);
    }
  }

  /** Enqueues a request. Returns null if the queue is full. */
  private @Nullable Ticket<CountDownLatch> enqueue(
      FairQueueSet<CountDownLatch> queueSet, long flowHash, int width) {
    lock.lock();
    try {
      Ticket<CountDownLatch> ticket = queueSet.enqueue(flowHash, width, new CountDownLatch(1));
      if (ticket != null) {
        // From now on no request can bypass the queues.
        seats.addAndGet((long) width << WAITING_SHIFT);
        dispatch(queueSet);
      }
      return ticket;
    } finally {
      lock.unlock();
    }
  }

  /** Removes a request from its queue. Returns false if it has already been dispatched. */
  private boolean cancel(FairQueueSet<CountDownLatch> queueSet, Ticket<CountDownLatch> ticket) {
    lock.lock();
    try {
      if (!queueSet.cancel(ticket)) {
        return false;
      }
      seats.addAndGet(-((long) ticket.seats << WAITING_SHIFT));
      dispatch(queueSet);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Dispatches queued requests after seats have become free. */
  private void finishAndDispatch(@Nullable Ticket<CountDownLatch> finished) {
    FairQueueSet<CountDownLatch> queueSet = queues;
    if (queueSet == null) {
      return;
    }
    lock.lock();
    try {
      if (finished != null) {
        queueSet.finish(finished, System.nanoTime());
      }
      dispatch(queueSet);
    } finally {
      lock.unlock();
    }
  }

  private void dispatch(FairQueueSet<CountDownLatch> queueSet) {
    long now = System.nanoTime();
    Ticket<CountDownLatch> next = queueSet.poll(inUse(), limit, now);
    while (next != null) {
      seats.addAndGet(next.seats - ((long) next.seats << WAITING_SHIFT));
      next.waiter.countDown();
      next = queueSet.poll(inUse(), limit, now);
    }
  }
}
