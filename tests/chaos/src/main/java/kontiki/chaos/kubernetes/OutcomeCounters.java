package kontiki.chaos.kubernetes;

import java.util.concurrent.atomic.LongAdder;
import kontiki.chaos.history.OperationOutcome;

/** Counts the outcomes of a run's requests for the progress line. Thread-safe. */
final class OutcomeCounters {
  private final LongAdder ok = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder unknown = new LongAdder();

  void count(OperationOutcome outcome) {
    switch (outcome) {
      case OperationOutcome.Acknowledged _ -> ok.increment();
      case OperationOutcome.Failed _ -> failed.increment();
      case OperationOutcome.Unknown _ -> unknown.increment();
    }
  }

  @Override
  public String toString() {
    return "%d acknowledged, %d failed, %d unknown"
        .formatted(ok.sum(), failed.sum(), unknown.sum());
  }
}
