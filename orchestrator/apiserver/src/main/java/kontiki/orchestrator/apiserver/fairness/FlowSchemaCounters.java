package kontiki.orchestrator.apiserver.fairness;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;

/** Request counters for one flow schema. Thread-safe. */
final class FlowSchemaCounters {
  static final double[] WAIT_BUCKET_SECONDS = {
    0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30
  };
  private static final double NANOS_PER_SECOND = 1e9;

  final LongAdder dispatched = new LongAdder();
  final LongAdder finished = new LongAdder();
  final LongAdder inQueue = new LongAdder();
  private final LongAdder[] rejected = adders(Outcome.values().length);

  /** Cumulative histogram of wait times for requests that were queued and then dispatched. */
  private final LongAdder[] waitBuckets = adders(WAIT_BUCKET_SECONDS.length);

  private final LongAdder waited = new LongAdder();
  private final LongAdder waitedNanos = new LongAdder();

  private static LongAdder[] adders(int count) {
    LongAdder[] adders = new LongAdder[count];
    Arrays.setAll(adders, i -> new LongAdder());
    return adders;
  }

  void recordRejection(Outcome outcome) {
    rejected[outcome.ordinal()].increment();
  }

  long rejections(Outcome outcome) {
    return rejected[outcome.ordinal()].sum();
  }

  void recordWait(long nanos) {
    waited.increment();
    waitedNanos.add(nanos);
    for (int i = 0; i < waitBuckets.length; i++) {
      if (nanos <= WAIT_BUCKET_SECONDS[i] * NANOS_PER_SECOND) {
        waitBuckets[i].increment();
      }
    }
  }

  /**
   * Returns the number of requests dispatched within a bucket's bound, including those that never
   * waited.
   */
  long dispatchedWithin(int bucket) {
    return dispatched.sum() - waited.sum() + waitBuckets[bucket].sum();
  }

  double waitedSeconds() {
    return waitedNanos.sum() / NANOS_PER_SECOND;
  }
}
