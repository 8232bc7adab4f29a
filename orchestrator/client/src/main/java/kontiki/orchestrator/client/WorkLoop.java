package kontiki.orchestrator.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.orchestrator.client.internal.transport.ProgressTracker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs workers that take keys from a queue and reconcile them. A key that fails is requeued with
 * backoff. Each worker is a virtual thread that runs from {@link #start} to {@link #close};
 * simulations call {@link #step} instead.
 */
public final class WorkLoop<K> implements AutoCloseable {
  /**
   * Every request has a timeout, so a worker that gets no response for this long while processing a
   * key is hung.
   */
  static final Duration STUCK_THRESHOLD = Duration.ofMinutes(5);

  private static final ScopedValue<Boolean> RECONCILING = ScopedValue.newInstance();
  private static final Logger LOG = LoggerFactory.getLogger(WorkLoop.class);

  /** For this many retries, about a second, the cache may not have seen a deletion yet. */
  private static final int STALE_CACHE_RETRIES = 8;

  /** Bounds how long the key of a deleted object stays queued, such as a yearly CronJob's. */
  private static final Duration MAX_DELAY = Duration.ofDays(1);

  /** Moves the actual state for one key toward the desired state. */
  public interface Reconcile<K> {
    /**
     * Reads the current state and acts on it.
     *
     * @return the longest delay after which to requeue the key without an event, or null for none
     * @throws ApiException if a request fails; the key is requeued with backoff
     */
    @Nullable Duration reconcile(K key) throws InterruptedException;
  }

  private final String name;
  private final WorkQueue<K> queue;
  private final Reconcile<K> reconcile;
  private final List<Thread> workers = new CopyOnWriteArrayList<>();
  private final Map<K, ProgressTracker> inProgress = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public WorkLoop(String name, WorkQueue<K> queue, Reconcile<K> reconcile) {
    this.name = name;
    this.queue = queue;
    this.reconcile = reconcile;
  }

  public String name() {
    return name;
  }

  public WorkQueue<K> queue() {
    return queue;
  }

  public void start(int count) {
    for (int i = 0; i < count; i++) {
      workers.add(Thread.ofVirtual().name(name + "-" + i).start(this::run));
    }
  }

  private void run() {
    try {
      for (Optional<K> key = queue.take(); key.isPresent(); key = queue.take()) {
        process(key.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Processes one key that is due. Returns false if there is none. */
  public boolean step() throws InterruptedException {
    Optional<K> key = queue.poll();
    if (key.isPresent()) {
      process(key.get());
    }
    return key.isPresent();
  }

  /** Returns whether the current thread runs a loop's reconcile function. */
  static boolean isReconciling() {
    return RECONCILING.isBound();
  }

  private void process(K key) throws InterruptedException {
    try (ProgressTracker progress = ProgressTracker.begin()) {
      inProgress.put(key, progress);
      Duration requeueAfter =
          ScopedValue.where(RECONCILING, true).call(() -> reconcile.reconcile(key));
      queue.forget(key);
      if (requeueAfter != null) {
        queue.addAfter(key, requeueAfter.compareTo(MAX_DELAY) < 0 ? requeueAfter : MAX_DELAY);
      }
    } catch (ApiException e) {
      if (closed) {
        LOG.debug("loop={} key={} event=stopped", name, key);
      } else if (e.isConflict()) {
        LOG.debug("loop={} key={} event=conflict", name, key);
      } else if ((e.isNotFound() || e.isNamespaceTerminating())
          && queue.failures(key) < STALE_CACHE_RETRIES) {
        LOG.debug("loop={} key={} event=already-deleted", name, key);
      } else {
        LOG.warn("loop={} key={} event=failed error={}", name, key, e.getMessage());
      }
      queue.addRateLimited(key);
    } catch (RuntimeException | StackOverflowError e) {
      LOG.error("loop={} key={} event=defect", name, key, e);
      queue.addRateLimited(key);
    } finally {
      inProgress.remove(key);
      queue.done(key);
    }
  }

  /** Returns why this loop is stuck, or empty if it is healthy. Never blocks. */
  public Optional<String> stuck() {
    for (Thread worker : workers) {
      if (!closed && !worker.isAlive()) {
        return Optional.of("worker " + worker.getName() + " has exited");
      }
    }
    return stuckAt(System.nanoTime());
  }

  Optional<String> stuckAt(long nanos) {
    for (Map.Entry<K, ProgressTracker> entry : inProgress.entrySet()) {
      Duration idle = Duration.ofNanos(nanos - entry.getValue().lastProgressNanos());
      if (idle.compareTo(STUCK_THRESHOLD) >= 0) {
        return Optional.of(
            "loop %s has been processing %s without an API response for %d min"
                .formatted(name, entry.getKey(), idle.toMinutes()));
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    closed = true;
    queue.close();
    workers.forEach(Thread::interrupt);
  }
}
