package kontiki.kvstore.server.watch;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Runs the tasks of a {@link WatchHub} in order and one at a time. Thread-safe and non-blocking.
 */
final class WatchTaskQueue {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  // Held while a task runs. Only the driver ever waits for it.
  private final ReentrantLock running = new ReentrantLock();
  private final TaskScheduler scheduler;
  private final PollDriver driver;
  private final long intervalNanos;
  private final Runnable periodicTask;
  private long periodicAtNanos;

  WatchTaskQueue(TaskScheduler scheduler, Duration interval, Runnable periodicTask) {
    this.scheduler = scheduler;
    this.intervalNanos = interval.toNanos();
    this.periodicTask = periodicTask;
    this.periodicAtNanos = scheduler.nanoTime() + intervalNanos;
    this.driver = scheduler.newDriver("watch-hub", this::poll);
  }

  void start() {
    driver.start();
  }

  /** Stops after the queued tasks. */
  void stop() {
    driver.stop();
  }

  void add(Runnable task) {
    tasks.add(task);
    driver.wake();
  }

  /** Runs the task on this thread and returns true, unless another task is queued or running. */
  boolean runIfIdle(Runnable task) {
    if (!tasks.isEmpty() || !running.tryLock()) {
      return false;
    }
    try {
      task.run();
      return true;
    } finally {
      running.unlock();
    }
  }

  private long poll() {
    running.lock();
    try {
      while (true) {
        long now = scheduler.nanoTime();
        if (periodicAtNanos - now <= 0) {
          periodicAtNanos = now + intervalNanos;
          periodicTask.run();
        }
        Runnable task = tasks.poll();
        if (task == null) {
          return periodicAtNanos - now;
        }
        task.run();
      }
    } finally {
      running.unlock();
    }
  }
}
