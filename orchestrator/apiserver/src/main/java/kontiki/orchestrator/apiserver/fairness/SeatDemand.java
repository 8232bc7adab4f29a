package kontiki.orchestrator.apiserver.fairness;

import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Bounds;
import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Demand;

/**
 * The smoothed seat demand of a priority level. It rises immediately and decays slowly, so that
 * lending does not oscillate. For use by one thread.
 */
final class SeatDemand {
  /** The previous demand's weight in each period: a five-minute half-life, as in Kubernetes. */
  private static final double SMOOTHING_COEFFICIENT = 0.977;

  private int samples;
  private double sum;
  private double squares;
  private double highest;
  private volatile double smoothed;

  /** Records a demand that stands for this many sample intervals. */
  void sample(int seats, int intervals) {
    samples += intervals;
    sum += (double) seats * intervals;
    squares += (double) seats * seats * intervals;
    highest = Math.max(highest, seats);
  }

  /** Returns the demand of the current period and starts a new one. */
  Demand finishPeriod(Bounds bounds) {
    double average = samples == 0 ? 0 : sum / samples;
    double variance = samples == 0 ? 0 : Math.max(0, squares / samples - average * average);
    double envelope = average + Math.sqrt(variance);
    smoothed =
        Math.max(
            envelope, SMOOTHING_COEFFICIENT * smoothed + (1 - SMOOTHING_COEFFICIENT) * envelope);
    Demand demand = new Demand(bounds, highest, smoothed);
    samples = 0;
    sum = 0;
    squares = 0;
    highest = 0;
    return demand;
  }

  double smoothed() {
    return smoothed;
  }
}
