package kontiki.kvstore.server.scheduling;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The clock, timers and threads of the replication code, which a simulation replaces. Thread-safe.
 */
public interface TaskScheduler {
  /** Uses {@link System#nanoTime}, the JDK's timers, and a platform thread for each driver. */
  static TaskScheduler system() {
    return new SystemTaskScheduler();
  }

  /** Returns the monotonic time. Only differences are meaningful. */
  long nanoTime();

  /** Returns an executor that runs each task after the delay. */
  Executor delayedExecutor(Duration delay);

  /** See {@link CompletableFuture#completeOnTimeout}. */
  <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, long nanos);

  /**
   * Returns a driver that is not started yet.
   *
   * @param poll does the work that is due, and returns the nanoseconds until more is due, or {@link
   *     PollDriver#UNTIL_WOKEN}
   */
  PollDriver newDriver(String name, LongSupplier poll);
}
