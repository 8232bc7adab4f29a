package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.List;

/**
 * Divides the server's seats among priority levels, letting busy levels borrow from idle ones as
 * specified in KEP-1040. Pure.
 */
final class SeatAllocator {
  private static final int BISECTION_STEPS = 60;

  private SeatAllocator() {}

  /**
   * The seat limits of a level.
   *
   * @param nominal its own seats
   * @param lower the nominal seats that it does not lend
   * @param upper the nominal seats plus those it may borrow
   */
  record Bounds(int nominal, int lower, int upper) {}

  /** The seat demand of a level: its peak in the period, and its smoothed value. */
  record Demand(Bounds bounds, double highest, double smoothed) {
    /** A level reclaims the seats it lent as soon as it needs them. */
    double minSeats() {
      return Math.max(bounds.lower(), Math.min(bounds.nominal(), highest));
    }

    double target() {
      return Math.max(smoothed, minSeats());
    }

    double seatsAt(double fraction) {
      return Math.clamp(target() * fraction, minSeats(), Math.max(minSeats(), bounds.upper()));
    }
  }

  /** Returns the bounds of each level, in the order of {@code levels}. */
  static List<Bounds> bounds(int total, List<PriorityLevelSettings> levels) {
    long shares = Math.max(1, levels.stream().mapToLong(PriorityLevelSettings::shares).sum());
    List<Bounds> all = new ArrayList<>();
    for (PriorityLevelSettings level : levels) {
      int nominal = (int) Math.ceilDiv((long) total * level.shares(), shares);
      int lendable = (int) Math.round(nominal * level.lendablePercent() / 100.0);
      Integer borrowing = level.borrowingPercent();
      int upper =
          borrowing == null
              ? Math.max(total, nominal)
              : nominal + (int) Math.round(nominal * borrowing / 100.0);
      int lower = nominal - lendable;
      // An exempt level is not limited; its seats only reduce what the others get.
      all.add(new Bounds(nominal, lower, level.exempt() ? lower : upper));
    }
    return all;
  }

  /**
   * Returns each level's limit for the next period: the same fraction of every level's target,
   * clamped to its bounds, such that the limits add up to the total.
   */
  static List<Integer> divide(int total, List<Demand> demands) {
    double low = 0;
    double high = total;
    for (int step = 0; step < BISECTION_STEPS; step++) {
      double fraction = (low + high) / 2;
      double sum = demands.stream().mapToDouble(each -> each.seatsAt(fraction)).sum();
      if (sum > total) {
        high = fraction;
      } else {
        low = fraction;
      }
    }
    double found = low;
    return demands.stream().map(each -> (int) Math.round(each.seatsAt(found))).toList();
  }
}
