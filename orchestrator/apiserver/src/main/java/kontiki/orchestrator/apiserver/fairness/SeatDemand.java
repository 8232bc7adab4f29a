package kontiki.orchestrator.apiserver.fairness;

import kontiki.orchestrator.apiserver.fairness.SeatShares.Bounds;
import kontiki.orchestrator.apiserver.fairness.SeatShares.Demand;

/**
 * The smoothed seat demand of a priority level. It rises immediately and decays slowly, so that
 * lending does not oscillate. For use by one thread.
 */
final class SeatDemand {
  /**
   * The weight of the previous demand in each period: a half-life of five minutes, as in
   * Kubernetes.
   */
  private static final double MEMORY = 0.977;

  private int samples;
  private double sum;
  private double squares;
  private double highest;
  private volatile double usual;

  void sample(int seats) {
    samples++;
    sum += seats;
    squares += (double) seats * seats;
    highest = Math.max(highest, seats);
  }

  /** Returns the demand of the current period and starts a new one. */
  Demand next(Bounds bounds) {
    double average = samples == 0 ? 0 : sum / samples;
    double variance = samples == 0 ? 0 : Math.max(0, squares / samples - average * average);
    double envelope = average + Math.sqrt(variance);
    usual = Math.max(envelope, MEMORY * usual + (1 - MEMORY) * envelope);
    Demand demand = new Demand(bounds, highest, usual);
    samples = 0;
    sum = 0;
    squares = 0;
    highest = 0;
    return demand;
  }

  double usual() {
    return usual;
  }
}
