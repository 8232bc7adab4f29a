package kontiki.node.kubelet.task;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task repeatedly on its own virtual thread until closed. */
public final class PeriodicTask implements AutoCloseable {
  /** One iteration of the task. */
  public interface Iteration {
    /** Runs the task once and returns the delay before the next iteration. */
    Duration run() throws InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * Tasks with this period, the most common one, run together. An idle node then wakes less often.
   */
  private static final Duration SHARED_PERIOD = Duration.ofSeconds(10);

  /** Differs between kubelets, so that their heartbeats stay spread out. */
  private static final long ORIGIN_NANOS = System.nanoTime();

  private final Iteration iteration;
  private final Thread thread;

  /** Creates the task, which does not run until {@link #start} is called. */
  public PeriodicTask(String name, Iteration iteration) {
    this.iteration = iteration;
    this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  @Override
  public void close() {
    thread.interrupt();
  }

  /** Logs unexpected exceptions, so that one failed iteration does not stop the task for good. */
  private Duration runOnce() throws InterruptedException {
    try {
      return iteration.run();
    } catch (RuntimeException unexpected) {
      LOG.error("thread={} event=iteration-failed", thread.getName(), unexpected);
      return RETRY_DELAY;
    }
  }

  /** Shortens a delay of one shared period to the start of the next period. */
  static Duration aligned(Duration delay, Duration uptime) {
    return delay.equals(SHARED_PERIOD)
        ? delay.minusNanos(uptime.toNanos() % delay.toNanos())
        : delay;
  }

  private void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.sleep(aligned(runOnce(), Duration.ofNanos(System.nanoTime() - ORIGIN_NANOS)));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }
}
