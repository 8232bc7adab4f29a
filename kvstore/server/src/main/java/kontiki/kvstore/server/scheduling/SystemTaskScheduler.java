package kontiki.kvstore.server.scheduling;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** See {@link TaskScheduler#system}. */
final class SystemTaskScheduler implements TaskScheduler {
  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Executor delayedExecutor(Duration delay) {
    return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long nanos) {
    return future.completeOnTimeout(value, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public PollDriver newDriver(String name, LongSupplier poll) {
    return new ThreadDriver(name, poll);
  }

  private static final class ThreadDriver implements PollDriver {
    private final Thread thread;
    // The thread's permit is not enough, because a lock in the poll function can consume it.
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean stopped;

    ThreadDriver(String name, LongSupplier poll) {
      this.thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> run(poll));
    }

    @Override
    public void start() {
      thread.start();
    }

    @Override
    public void wake() {
      if (!woken.getAndSet(true)) {
        LockSupport.unpark(thread);
      }
    }

    @Override
    public void stop() {
      stopped = true;
      wake();
    }

    private void run(LongSupplier poll) {
      while (!thread.isInterrupted()) {
        woken.set(false);
        boolean last = stopped;
        long waitNanos = poll.getAsLong();
        if (last) {
          return;
        }
        if (!woken.get()) {
          LockSupport.parkNanos(this, waitNanos);
        }
      }
    }
  }
}
