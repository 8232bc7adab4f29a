package kontiki.chaos.kubernetes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A group of threads that each repeat a task until stopped. An exception stops its thread and is
 * rethrown by {@link #stop}, because a run with crashed clients proves nothing.
 */
final class ChaosWorkerThreads {
  private static final int STOP_SECONDS = 30;

  /** One iteration of a task. */
  interface Iteration {
    /** Runs the task once and returns the delay in milliseconds before the next iteration. */
    int run() throws InterruptedException;
  }

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<RuntimeException> failure = new AtomicReference<>();

  void start(String name, Iteration iteration) {
    threads.add(Thread.ofVirtual().name(name).start(() -> repeat(iteration)));
  }

  private void repeat(Iteration iteration) {
    try {
      int delayMillis = iteration.run();
      while (!stopped.await(delayMillis, TimeUnit.MILLISECONDS)) {
        delayMillis = iteration.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
    }
  }

  /** Stops the threads and waits for them. Throws IllegalStateException if a task failed. */
  void stop() throws InterruptedException {
    stopped.countDown();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
    for (var thread : threads) {
      if (!thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())))) {
        thread.interrupt();
        thread.join();
      }
    }
    var cause = failure.get();
    if (cause != null) {
      throw new IllegalStateException("a client of the run crashed: " + cause, cause);
    }
  }
}
