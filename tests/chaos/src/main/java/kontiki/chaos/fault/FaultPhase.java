package kontiki.chaos.fault;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;

/**
 * The phase of a run in which faults are injected while clients send requests. Records and prints
 * each fault, and periodically prints the clients' progress.
 */
public final class FaultPhase {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /** Injects faults until it is stopped. */
  @FunctionalInterface
  public interface Driver {
    void run() throws IOException, InterruptedException;
  }

  /** Creates the driver. */
  @FunctionalInterface
  public interface DriverFactory {
    /**
     * @param recorder called when a fault is injected and when it is reverted
     * @param stopped counted down when no more faults should start
     */
    Driver driver(Consumer<String> recorder, CountDownLatch stopped);
  }

  private final HistoryFile history;
  private final Supplier<String> progress;
  private final PrintWriter out;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicReference<Exception> failure = new AtomicReference<>();

  /** Creates a phase that can be run once. */
  public FaultPhase(HistoryFile history, Supplier<String> progress, PrintWriter out) {
    this.history = history;
    this.progress = progress;
    this.out = out;
  }

  /**
   * Injects faults for the given time. On return, the last fault has been reverted or will be by
   * the cluster's recovery.
   *
   * @throws InvariantViolationException if a member did not handle a fault correctly
   * @throws IOException if a fault could not be injected
   */
  public void run(Duration time, DriverFactory factory) throws IOException, InterruptedException {
    Driver driver = factory.driver(this::recordFault, stopped);
    Thread thread = Thread.ofPlatform().name("faults").start(() -> drive(driver));
    long deadline = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < deadline && failure.get() == null && stopped.getCount() > 0) {
      long left = Math.min(PROGRESS_INTERVAL.toNanos(), deadline - System.nanoTime());
      var _ = stopped.await(left, TimeUnit.NANOSECONDS);
      log(progress.get());
    }
    stopped.countDown();
    thread.join();
    Exception cause = failure.get();
    if (cause instanceof InvariantViolationException violation) {
      throw violation;
    }
    if (cause != null) {
      throw new IOException("fault injection failed: " + cause.getMessage(), cause);
    }
  }

  /** Makes {@link #run} return before its time is over. Any thread may call this. */
  public void stop() {
    stopped.countDown();
  }

  private void drive(Driver driver) {
    try {
      driver.run();
    } catch (IOException | InterruptedException | RuntimeException e) {
      failure.set(e);
    }
  }

  private void recordFault(String fault) {
    history.append(new HistoryEvent.Faulted(history.nanos(), fault));
    log(fault);
  }

  private void log(String message) {
    out.printf("%7.1f s  %s%n", history.nanos() / 1e9, message);
    out.flush();
  }
}
