package kontiki.kvstore.server.telemetry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records when a request entered each {@link Step}. A step lasts until the next one starts. The
 * serving thread gets the trace from {@link #current} and must pass it on with the request.
 * Thread-safe; entering a step is lock-free and does not allocate.
 */
public final class EtcdRequestTrace {
  /** The steps in order. No request goes through all of them. */
  public enum Step {
    /** Receiving and validating the request. */
    RECEIVE,
    /** A write is waiting to be proposed. */
    QUEUE,
    /** The entry is being replicated, until a majority has it on disk. */
    COMMIT,
    /** The entry is being applied to the storage engine. */
    APPLY,
    /** A read is waiting for the leader's read index and for earlier writes to be applied. */
    INDEX,
    /** Reading from the storage engine. */
    RANGE,
    /** Sending the response. */
    ANSWER
  }

  /** The trace of the request that the current thread is serving. */
  private static final ScopedValue<EtcdRequestTrace> CURRENT = ScopedValue.newInstance();

  private static final Step[] STEPS = Step.values();
  private static final VarHandle ENTERED = MethodHandles.arrayElementVarHandle(long[].class);

  /** Nanoseconds since the start plus one, per step; 0 if the step was not entered. */
  private final long[] entered = new long[STEPS.length];

  private final long startNanos;

  /**
   * @param startNanos from {@link System#nanoTime}
   */
  public EtcdRequestTrace(long startNanos) {
    this.startNanos = startNanos;
    entered[Step.RECEIVE.ordinal()] = 1;
  }

  /** Returns the current thread's trace, or null if it is not serving a request. */
  public static @Nullable EtcdRequestTrace current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /** Records that the current thread's request enters the step now. */
  public static void enter(Step step) {
    EtcdRequestTrace trace = current();
    if (trace != null) {
      trace.enter(step, System.nanoTime());
    }
  }

  /** Wraps the task so that it runs with the current thread's trace. */
  public static Runnable propagate(Runnable task) {
    EtcdRequestTrace trace = current();
    return trace == null ? task : () -> trace.run(task);
  }

  /** Runs the task on the calling thread with this trace as the current one. */
  public void run(Runnable task) {
    ScopedValue.where(CURRENT, this).run(task);
  }

  /** Starts a step. Re-entering a step restarts it, which extends the previous step. */
  public void enter(Step step, long now) {
    ENTERED.setRelease(entered, step.ordinal(), Math.max(0, now - startNanos) + 1);
  }

  /**
   * Returns the duration of each step, such as {@code slowest=commit receive_ms=0 queue_ms=2
   * commit_ms=807 apply_ms=1 answer_ms=0}; empty if only the first step was entered.
   */
  public String text(long now) {
    StringBuilder text = new StringBuilder();
    Step slowest = Step.RECEIVE;
    long longest = -1;
    Step step = Step.RECEIVE;
    while (step != null) {
      Step next = nextEntered(step);
      long end = next == null ? now - startNanos + 1 : enteredAt(next);
      long elapsed = Math.max(0, end - enteredAt(step));
      if (elapsed > longest) {
        longest = elapsed;
        slowest = step;
      }
      text.append(' ')
          .append(name(step))
          .append("_ms=")
          .append(TimeUnit.NANOSECONDS.toMillis(elapsed));
      step = next;
    }
    return nextEntered(Step.RECEIVE) == null ? "" : "slowest=" + name(slowest) + text;
  }

  private @Nullable Step nextEntered(Step step) {
    for (int i = step.ordinal() + 1; i < STEPS.length; i++) {
      if (enteredAt(STEPS[i]) != 0) {
        return STEPS[i];
      }
    }
    return null;
  }

  private long enteredAt(Step step) {
    return (long) ENTERED.getAcquire(entered, step.ordinal());
  }

  private static String name(Step step) {
    return step.name().toLowerCase(Locale.ROOT);
  }
}
