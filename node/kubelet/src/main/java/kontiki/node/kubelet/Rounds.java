package kontiki.node.kubelet;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task repeatedly on its own virtual thread until closed. */
public final class Rounds implements AutoCloseable {
  /** One iteration of the task. */
  public interface Round {
    /** Runs the task once and returns the delay before the next iteration. */
    Duration run() throws InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
  private static final Duration AFTER_DEFECT = Duration.ofSeconds(1);

  private final Round round;
  private final Thread thread;

  /** Creates the task, which does not run until {@link #start} is called. */
  public Rounds(String name, Round round) {
    this.round = round;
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
  private Duration next() throws InterruptedException {
    try {
      return round.run();
    } catch (RuntimeException defect) {
      LOG.error("thread={} event=iteration-failed", thread.getName(), defect);
      return AFTER_DEFECT;
    }
  }

  private void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.sleep(next());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }
}
