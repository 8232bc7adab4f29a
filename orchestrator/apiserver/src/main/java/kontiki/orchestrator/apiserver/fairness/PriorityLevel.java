package kontiki.orchestrator.apiserver.fairness;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.apiserver.fairness.FairQueues.Shape;
import kontiki.orchestrator.apiserver.fairness.FairQueues.Ticket;
import org.jspecify.annotations.Nullable;

/**
 * The seats of one priority level and the requests waiting for them. When nothing is queued,
 * acquiring or releasing a seat is a single atomic operation; the lock is used only for queuing.
 *
 * <p>Thread-safe. No I/O or callback runs under the lock.
 */
final class PriorityLevel {
  private static final int WAITING = Integer.SIZE;

  private final @Nullable FairQueues<CountDownLatch> queues;
  private final ReentrantLock lock = new ReentrantLock();

  /** Waiting seats in the upper 32 bits, occupied seats in the lower 32 bits. */
  private final AtomicLong seats = new AtomicLong();

  private volatile int limit = 1;

  PriorityLevel(@Nullable Shape shape) {
    this.queues = shape == null ? null : new FairQueues<>(shape);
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
  final class Claim {
    private final int wanted;
    private @Nullable Ticket<CountDownLatch> ticket;

    private Claim(int wanted) {
      this.wanted = wanted;
    }

    /** Releases the seats. Call once, and only after {@link Outcome#STARTED}. */
    void close() {
      boolean waitedFor = waiting(seats.addAndGet(-wanted)) > 0;
      if (waitedFor || ticket != null) {
        settle(ticket);
      }
    }

    /** Acquires the seats if that is possible without waiting. */
    boolean tryStart() {
      long now = seats.get();
      while (waiting(now) == 0 && FairQueues.fits(wanted, inUse(now), limit)) {
        if (seats.compareAndSet(now, now + wanted)) {
          return true;
        }
        now = seats.get();
      }
      return false;
    }

    /** Queues the request and waits until it is dispatched or times out. */
    Outcome await(long flow, long timeoutNanos) throws InterruptedException {
      FairQueues<CountDownLatch> line = queues;
      if (line == null) {
        return Outcome.NO_SEAT;
      }
      Ticket<CountDownLatch> place = line(line, flow, wanted);
      if (place == null) {
        return Outcome.QUEUE_FULL;
      }
      boolean started;
      try {
        started = place.waiter.await(timeoutNanos, TimeUnit.NANOSECONDS) || !leave(line, place);
      } catch (InterruptedException e) {
        if (!leave(line, place)) {
          ticket = place;
          close();
        }
        throw e;
      }
      ticket = started ? place : null;
      return started ? Outcome.STARTED : Outcome.TIME_OUT;
    }
  }

  Claim claim(int wanted) {
    return new Claim(wanted);
  }

  private static int inUse(long seats) {
    return (int) seats;
  }

  private static int waiting(long seats) {
    return (int) (seats >>> WAITING);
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

  void limit(int seatsAtOnce) {
    limit = Math.max(1, seatsAtOnce);
    if (waiting(seats.get()) > 0) {
      settle(null);
    }
  }

  /** Enqueues a request. Returns null if the queue is full. */
  private @Nullable Ticket<CountDownLatch> line(
      FairQueues<CountDownLatch> line, long flow, int wanted) {
    lock.lock();
    try {
      Ticket<CountDownLatch> ticket = line.arrive(flow, wanted, new CountDownLatch(1));
      if (ticket != null) {
        // From now on no request can bypass the queues.
        seats.addAndGet((long) wanted << WAITING);
        startNext(line);
      }
      return ticket;
    } finally {
      lock.unlock();
    }
  }

  /** Removes a request from its queue. Returns false if it has already been dispatched. */
  private boolean leave(FairQueues<CountDownLatch> line, Ticket<CountDownLatch> ticket) {
    lock.lock();
    try {
      if (!line.leave(ticket)) {
        return false;
      }
      seats.addAndGet(-((long) ticket.seats << WAITING));
      startNext(line);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Dispatches queued requests after seats have become free. */
  private void settle(@Nullable Ticket<CountDownLatch> ended) {
    FairQueues<CountDownLatch> line = queues;
    if (line == null) {
      return;
    }
    lock.lock();
    try {
      if (ended != null) {
        line.finish(ended, System.nanoTime());
      }
      startNext(line);
    } finally {
      lock.unlock();
    }
  }

  private void startNext(FairQueues<CountDownLatch> line) {
    long now = System.nanoTime();
    Ticket<CountDownLatch> next = line.poll(inUse(), limit, now);
    while (next != null) {
      seats.addAndGet(next.seats - ((long) next.seats << WAITING));
      next.waiter.countDown();
      next = line.poll(inUse(), limit, now);
    }
  }
}
