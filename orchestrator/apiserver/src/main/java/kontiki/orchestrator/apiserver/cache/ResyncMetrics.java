package kontiki.orchestrator.apiserver.cache;

import java.util.OptionalLong;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.WorkQueueMetrics;

/**
 * Measures a controller that syncs all objects of a cache whenever one changes. This is a work
 * queue with a single key: a change adds the key, and the next sync takes it. Syncs that follow no
 * change are not measured. Thread-safe.
 */
public final class ResyncMetrics {
  private final String queueName;
  private final WorkQueueMetrics queue = new WorkQueueMetrics();
  private OptionalLong addedNanos = OptionalLong.empty();
  private OptionalLong startedNanos = OptionalLong.empty();

  ResyncMetrics(String queueName) {
    this.queueName = queueName;
  }

  synchronized void recordChange() {
    if (addedNanos.isEmpty()) {
      addedNanos = OptionalLong.of(System.nanoTime());
      queue.recordAdd();
    }
  }

  /** Must be called before the controller reads the cache. */
  public synchronized void syncStarted() {
    if (addedNanos.isPresent()) {
      queue.recordWait(elapsed(addedNanos));
      addedNanos = OptionalLong.empty();
      startedNanos = OptionalLong.of(System.nanoTime());
    }
  }

  /** Records the end of a sync, and whether the controller will repeat it without a change. */
  public synchronized void syncFinished(boolean needsRetry) {
    if (startedNanos.isPresent()) {
      queue.recordWork(elapsed(startedNanos));
      startedNanos = OptionalLong.empty();
    }
    if (needsRetry) {
      queue.recordRetry();
    }
  }

  public void write(MetricsWriter out) {
    queue.write(out, queueName, state());
  }

  private synchronized WorkQueueMetrics.State state() {
    long running = elapsed(startedNanos);
    return new WorkQueueMetrics.State(addedNanos.isPresent() ? 1 : 0, running, running);
  }

  private static long elapsed(OptionalLong since) {
    return since.isPresent() ? System.nanoTime() - since.getAsLong() : 0;
  }
}
