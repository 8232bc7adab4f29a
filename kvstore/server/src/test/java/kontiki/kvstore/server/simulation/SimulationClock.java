package kontiki.kvstore.server.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The simulated time, the pending steps and all randomness of one schedule. Not thread-safe. */
public final class SimulationClock {
  static final long MILLISECOND = 1_000_000;
  private static final int MAX_STEPS = 1_000_000;
  private static final boolean TRACE = Boolean.getBoolean("simulation.trace");

  private record Step(long at, long order, Runnable task) implements Comparable<Step> {
    @Override
    public int compareTo(Step other) {
      return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
    }
  }

  final RandomGenerator random;
  private final PriorityQueue<Step> steps = new PriorityQueue<>();
  private @Nullable Throwable failure;
  private long now;
  private long scheduled;
  private long digest;

  public SimulationClock(long seed) {
    this.random = new SplittableRandom(seed);
  }

  long now() {
    return now;
  }

  /** Returns a hash of the time and order of all steps, and of everything that was traced. */
  long digest() {
    return digest;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /** Returns random nanoseconds below the limit. */
  long upToMillis(long millis) {
    return random.nextLong(millis * MILLISECOND);
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void after(long nanos, Runnable task) {
    steps.add(new Step(now + Math.max(0, nanos), scheduled++, task));
  }

  void trace(String format, long... values) {
    digest = 31 * digest + format.hashCode() + Arrays.hashCode(values);
    if (TRACE) {
      System.out.printf(
          "%9.3f %s%n", now / 1e6, format.formatted(Arrays.stream(values).boxed().toArray()));
    }
  }

  /** Fails after the current step, because a future would swallow an exception. */
  void check(boolean condition, String violation) {
    if (!condition) {
      fail(new AssertionError(violation));
    }
  }

  /** Fails the schedule if the future fails. */
  void checkSucceeds(CompletableFuture<?> future) {
    var _ = future.whenComplete((_, cause) -> fail(cause));
  }

  private void fail(@Nullable Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  public void advance(long millis) {
    runUntil(millis, () -> false);
  }

  /** Runs steps until the condition holds, and fails if that takes longer than the limit. */
  void await(String description, long millis, BooleanSupplier condition) {
    runUntil(millis, condition);
    if (!condition.getAsBoolean()) {
      throw new AssertionError("not within " + millis + " ms: " + description);
    }
  }

  private void runUntil(long millis, BooleanSupplier condition) {
    long deadline = now + millis * MILLISECOND;
    while (failure == null && !condition.getAsBoolean()) {
      if (steps.isEmpty() || steps.element().at > deadline) {
        now = deadline;
        return;
      }
      Step step = steps.remove();
      now = step.at;
      digest = 31 * digest + now + step.order;
      step.task.run();
      check(scheduled < MAX_STEPS, "a task repeats without progress");
    }
    if (failure != null) {
      throw new AssertionError(failure.getMessage() + " at " + now / 1e6 + " ms", failure);
    }
  }
}
