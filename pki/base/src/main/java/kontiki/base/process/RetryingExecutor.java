package kontiki.base.process;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks on a cached thread pool. If no thread can start, as when the host has run out of PIDs,
 * a task waits instead of failing. gRPC channels need that, because one whose executor has thrown
 * fails all later calls. Thread-safe.
 */
public final class RetryingExecutor implements Executor {
  /** The executor for all gRPC channels of this process. Its threads are daemons. */
  public static final RetryingExecutor SHARED =
      new RetryingExecutor(Thread.ofPlatform().daemon().name("grpc-client-", 0).factory());

  private static final long RETRY_MILLIS = 100;

  private final Executor pool;
  private final ScheduledThreadPoolExecutor retries;

  RetryingExecutor(ThreadFactory threads) {
    pool = Executors.newCachedThreadPool(threads);
    retries = new ScheduledThreadPoolExecutor(1, threads);
    // It is too late to start this thread when it is needed.
    retries.prestartCoreThread();
  }

  @Override
  public void execute(Runnable task) {
    try {
      pool.execute(task);
    } catch (OutOfMemoryError noThread) {
      // The JVM logs the failure, and the pool has not kept the task.
      var _ = retries.schedule(() -> execute(task), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
