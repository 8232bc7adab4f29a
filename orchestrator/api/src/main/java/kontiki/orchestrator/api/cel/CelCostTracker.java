package kontiki.orchestrator.api.cel;

/** Tracks the runtime cost of one evaluation and aborts it at the limit. Not thread-safe. */
final class CelCostTracker {
  /**
   * Aborts the evaluation. Unlike other errors, it is not absorbed by logical operators or macros.
   */
  static final class LimitException extends RuntimeException {
    LimitException() {
      super("operation cancelled: actual cost limit exceeded", null, false, false);
    }
  }

  private long cost;

  void charge(long units) {
    cost += units;
    if (cost > Budget.PER_CALL) {
      // The operation is not executed, so do not charge its full cost.
      cost = Budget.PER_CALL + 1;
      throw new LimitException();
    }
  }

  long cost() {
    return cost;
  }
}
