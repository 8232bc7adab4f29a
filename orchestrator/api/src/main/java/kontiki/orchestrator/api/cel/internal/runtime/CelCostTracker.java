package kontiki.orchestrator.api.cel.internal.runtime;

/** Tracks the runtime cost of one evaluation and aborts it at the limit. Not thread-safe. */
public final class CelCostTracker {
  /** Aborts the evaluation. Unlike other errors, no logical operator or macro absorbs it. */
  public static final class LimitException extends RuntimeException {
    LimitException() {
      super("operation cancelled: actual cost limit exceeded", null, false, false);
    }
  }

  /** The cost limit for one evaluation of one expression, roughly 0.1 seconds. */
  private static final long LIMIT = 1_000_000;

  private long cost;

  void charge(long units) {
    cost += units;
    if (cost > LIMIT) {
      // The operation is not executed, so do not charge its full cost.
      cost = LIMIT + 1;
      throw new LimitException();
    }
  }

  public long cost() {
    return cost;
  }
}
