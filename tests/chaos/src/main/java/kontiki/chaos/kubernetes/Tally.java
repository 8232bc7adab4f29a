package kontiki.chaos.kubernetes;

import java.util.concurrent.atomic.LongAdder;
import kontiki.chaos.history.Outcome;

/** Counts the outcomes of a run's requests for the progress line. Thread-safe. */
final class Tally {
  private final LongAdder ok = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder unknown = new LongAdder();

  void count(Outcome outcome) {
    switch (outcome) {
      case Outcome.Acknowledged _ -> ok.increment();
      case Outcome.Failed _ -> failed.increment();
      case Outcome.Unknown _ -> unknown.increment();
    }
  }

  @Override
  public String toString() {
    return "%d acknowledged, %d failed, %d unknown"
        .formatted(ok.sum(), failed.sum(), unknown.sum());
  }
}
