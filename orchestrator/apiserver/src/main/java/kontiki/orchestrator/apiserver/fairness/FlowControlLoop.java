package kontiki.orchestrator.apiserver.fairness;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A background thread that redistributes seats and maintains the default flow control objects. */
public final class FlowControlLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlowControlLoop.class);

  private static final long MAINTENANCE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A task that waits for the datastore. */
  public interface Maintenance {
    void run() throws InterruptedException;
  }

  private final FlowControl control;
  private final Maintenance maintenance;
  private final BooleanSupplier due;
  private final Thread thread = Thread.ofVirtual().name("flow-control").unstarted(this::run);

  /**
   * @param maintenance ensures that the default objects exist with the right spec
   * @param due whether to run the maintenance before its interval has passed
   */
  public FlowControlLoop(FlowControl control, Maintenance maintenance, BooleanSupplier due) {
    this.due = due;
    this.control = control;
    this.maintenance = maintenance;
  }

  /** Starts the thread. The caller has just run the maintenance once. */
  public void start() {
    thread.start();
  }

  private void run() {
    long lastMaintenanceNanos = System.nanoTime();
    try {
      while (true) {
        Thread.sleep(control.tick() * FlowControl.SAMPLE_MILLIS);
        if (due.getAsBoolean()
            || System.nanoTime() - lastMaintenanceNanos >= MAINTENANCE_INTERVAL_NANOS) {
          lastMaintenanceNanos = System.nanoTime();
          maintain();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void maintain() throws InterruptedException {
    try {
      maintenance.run();
    } catch (StorageException | StatusException e) {
      LOG.warn(
          "failed to ensure default flow control objects, retrying in a minute cause={}",
          e.getMessage());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
