package kontiki.orchestrator.apiserver.fairness;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;

/** Request counters for one flow schema. Thread-safe. */
final class FlowSchemaCounters {
  /** The queue time of each dispatched request; 0 if it did not wait. */
  final Histogram waits =
      Histogram.seconds(0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30);

  final LongAdder finished = new LongAdder();
  final LongAdder inQueue = new LongAdder();
  private final LongAdder[] rejected = new LongAdder[Outcome.values().length];

  FlowSchemaCounters() {
    Arrays.setAll(rejected, _ -> new LongAdder());
  }

  void recordRejection(Outcome outcome) {
    rejected[outcome.ordinal()].increment();
  }

  long rejections(Outcome outcome) {
    return rejected[outcome.ordinal()].sum();
  }
}
