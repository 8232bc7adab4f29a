package kontiki.orchestrator.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.WorkQueueMetrics;
import kontiki.base.time.ClockStepDetector;
import org.jspecify.annotations.Nullable;

/**
 * A deduplicating queue of keys, each processed by at most one worker at a time. A key that is
 * added while it is being processed is requeued when that worker is done. Failed keys are retried
 * with exponential backoff from {@link #FIRST_RETRY} to {@link #MOST_RETRY}. The queue holds one
 * entry per distinct key, so its size is bounded by the number of objects. Thread-safe.
 */
public final class WorkQueue<K> implements AutoCloseable {
  public static final Duration FIRST_RETRY = Duration.ofMillis(5);
  public static final Duration MOST_RETRY = Duration.ofSeconds(30);

  /** The cap on delays. Reconciling is level-triggered, so processing a key early is harmless. */
  public static final Duration MAX_WAIT = Duration.ofDays(1);

  private static final int MAX_DOUBLINGS = 20;

  /** How soon a waiting worker notices that the clock was set. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Delayed<K>(K key, Instant at, long order) {}

  private final InstantSource clock;
  private final ClockStepDetector clockSteps;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final WorkQueueMetrics metrics = new WorkQueueMetrics();

  // Each key maps to the System.nanoTime() at which it was added, or taken if it is being
  // processed.
  private final Map<K, Long> ready = new LinkedHashMap<>();
  private final Map<K, Long> processing = new HashMap<>();
  private final Map<K, Long> dirty = new HashMap<>();

  private final Map<K, Instant> due = new HashMap<>();
  private final Map<K, Integer> failures = new HashMap<>();
  private final PriorityQueue<Delayed<K>> delayed =
      new PriorityQueue<>(
          Comparator.comparing((Delayed<K> d) -> d.at()).thenComparing(Delayed::order));
  private long order;
  private boolean closed;

  public WorkQueue(InstantSource clock) {
    this.clock = clock;
    this.clockSteps = new ClockStepDetector(clock);
  }

  /** Adds a key, unless it is already queued. */
  public void add(K key) {
    lock.lock();
    try {
      addNow(key);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void addNow(K key) {
    if (closed) {
      return;
    }
    Map<K, Long> target = processing.containsKey(key) ? dirty : ready;
    if (!target.containsKey(key)) {
      target.put(key, System.nanoTime());
      metrics.recordAdd();
    }
  }

  /** Adds a key after a delay. If the key is already scheduled, the earlier time wins. */
  public void addAfter(K key, Duration wait) {
    if (!wait.isPositive()) {
      add(key);
      return;
    }
    lock.lock();
    try {
      Instant at = clock.instant().plus(wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait);
      Instant earlier = due.get(key);
      if (!closed && (earlier == null || at.isBefore(earlier))) {
        due.put(key, at);
        delayed.add(new Delayed<>(key, at, order++));
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Requeues a failed key after a delay that grows with its failures since {@link #forget}. */
  public void addRateLimited(K key) {
    metrics.recordRetry();
    int count;
    lock.lock();
    try {
      count = failures.merge(key, 1, Integer::sum);
    } finally {
      lock.unlock();
    }
    long nanos = FIRST_RETRY.toNanos() << Math.min(count - 1, MAX_DOUBLINGS);
    addAfter(key, Duration.ofNanos(Math.min(nanos, MOST_RETRY.toNanos())));
  }

  /** Resets the key's backoff after a success. */
  public void forget(K key) {
    lock.lock();
    try {
      failures.remove(key);
    } finally {
      lock.unlock();
    }
  }

  /** Returns how often the key has failed since its backoff was last reset. */
  public int failures(K key) {
    lock.lock();
    try {
      return failures.getOrDefault(key, 0);
    } finally {
      lock.unlock();
    }
  }

  /** Takes a key that is due, without blocking. The caller must call {@link #done} for it. */
  public Optional<K> poll() {
    lock.lock();
    try {
      return Optional.ofNullable(takeReady());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a key, blocking until one is due. The caller must call {@link #done} for it.
   *
   * @return empty if the queue is closed
   */
  public Optional<K> take() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (!closed) {
        K key = takeReady();
        if (key != null) {
          return Optional.of(key);
        }
        Delayed<K> first = delayed.peek();
        if (first == null) {
          changed.await();
        } else {
          long nanos = Duration.between(clock.instant(), first.at()).toNanos();
          if (!changed.await(Math.clamp(nanos, 1, CLOCK_CHECK_NANOS), TimeUnit.NANOSECONDS)) {
            continue;
          }
        }
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /** Returns when the next delayed key is due, or empty if there is none or a key is ready. */
  public Optional<Instant> nextDue() {
    lock.lock();
    try {
      Delayed<K> first = ready.isEmpty() ? delayed.peek() : null;
      return first == null ? Optional.empty() : Optional.of(first.at());
    } finally {
      lock.unlock();
    }
  }

  private @Nullable K takeReady() {
    // After a step of the clock, all keys are due, so that their delays are computed again.
    Instant now = clockSteps.poll() ? Instant.MAX : clock.instant();
    for (Delayed<K> first = delayed.peek();
        first != null && !first.at().isAfter(now);
        first = delayed.peek()) {
      delayed.remove();
      if (due.remove(first.key(), first.at())) {
        addNow(first.key());
      }
    }
    var keys = ready.entrySet().iterator();
    if (closed || !keys.hasNext()) {
      return null;
    }
    Map.Entry<K, Long> next = keys.next();
    K key = next.getKey();
    long nowNanos = System.nanoTime();
    metrics.recordWait(nowNanos - next.getValue());
    keys.remove();
    processing.put(key, nowNanos);
    return key;
  }

  /** Marks the key as processed. */
  public void done(K key) {
    lock.lock();
    try {
      Long takenNanos = processing.remove(key);
      if (takenNanos != null) {
        metrics.recordWork(System.nanoTime() - takenNanos);
      }
      Long addedNanos = dirty.remove(key);
      if (addedNanos != null) {
        ready.put(key, addedNanos);
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of keys that are ready or being processed. */
  public int size() {
    lock.lock();
    try {
      return ready.size() + processing.size();
    } finally {
      lock.unlock();
    }
  }

  /** Writes the {@code workqueue_*} series of this queue. For Kontiki's own components. */
  public void writeMetrics(MetricsWriter out, String name) {
    metrics.write(out, name, state());
  }

  private WorkQueueMetrics.State state() {
    lock.lock();
    try {
      long nowNanos = System.nanoTime();
      LongSummaryStatistics running =
          processing.values().stream().mapToLong(taken -> nowNanos - taken).summaryStatistics();
      return new WorkQueueMetrics.State(
          ready.size() + dirty.size(), running.getSum(), Math.max(0, running.getMax()));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
