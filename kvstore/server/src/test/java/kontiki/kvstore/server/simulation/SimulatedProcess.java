package kontiki.kvstore.server.simulation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/** The threads and timers of one run of a member. It can be paused and killed. */
public final class SimulatedProcess implements TaskScheduler {
  private static final long HANDOFF_NANOS = 100_000;

  final SimulationClock clock;
  private final long offset;
  private long pausedUntil;
  private long slowUntil;
  private boolean alive = true;

  public SimulatedProcess(SimulationClock clock) {
    this.clock = clock;
    // Some clocks overflow during the schedule.
    this.offset =
        clock.chance(20) ? Long.MAX_VALUE - clock.upToMillis(3_000) : clock.random.nextLong();
  }

  boolean isAlive() {
    return alive;
  }

  void kill() {
    alive = false;
  }

  void pause(long nanos) {
    pausedUntil = clock.now() + nanos;
  }

  /** Makes thread handoffs slow, so that the threads fall behind each other. */
  void overload(long nanos) {
    slowUntil = clock.now() + nanos;
  }

  void after(long nanos, Runnable task) {
    clock.after(nanos, () -> run(task));
  }

  /** Runs the task as another thread would. */
  void handOff(Runnable task) {
    after(
        clock.now() < slowUntil ? clock.upToMillis(40) : clock.random.nextLong(HANDOFF_NANOS),
        task);
  }

  /** Runs the task now, or after the pause. */
  void run(Runnable task) {
    if (clock.now() < pausedUntil) {
      after(pausedUntil - clock.now() + clock.random.nextLong(HANDOFF_NANOS), task);
    } else if (alive) {
      task.run();
    }
  }

  @Override
  public long nanoTime() {
    return offset + clock.now();
  }

  @Override
  public Executor delayedExecutor(Duration delay) {
    return task -> after(delay.toNanos(), task);
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long nanos) {
    after(nanos, () -> future.complete(value));
    return future;
  }

  @Override
  public PollDriver newDriver(String name, LongSupplier poll) {
    return new Driver(poll);
  }

  private final class Driver implements PollDriver {
    private final LongSupplier poll;
    private boolean running;
    private boolean woken;
    private long polls;

    Driver(LongSupplier poll) {
      this.poll = poll;
    }

    @Override
    public void start() {
      running = true;
      wake();
    }

    @Override
    public void wake() {
      if (running && !woken) {
        woken = true;
        handOff(this::poll);
      }
    }

    @Override
    public void stop() {
      wake();
      running = false;
    }

    private void poll() {
      woken = false;
      long current = ++polls;
      long wait = poll.getAsLong();
      if (wait != UNTIL_WOKEN) {
        after(
            wait,
            () -> {
              if (polls == current) {
                wake();
              }
            });
      }
    }
  }
}
