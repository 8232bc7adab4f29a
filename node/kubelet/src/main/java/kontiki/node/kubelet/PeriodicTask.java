package kontiki.node.kubelet;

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

  private void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.sleep(runOnce());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }
}
