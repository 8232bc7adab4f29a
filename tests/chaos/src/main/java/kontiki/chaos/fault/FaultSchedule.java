package kontiki.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * An infinite sequence of faults and timings that depends only on the seed. The seed does not
 * determine which member is leader at the time. Not thread-safe.
 */
public final class FaultSchedule {
  private static final int MIN_QUIET_MILLIS = 500;
  private static final int MAX_QUIET_MILLIS = 4_000;
  private static final int MIN_DURATION_MILLIS = 300;
  private static final int MAX_DURATION_MILLIS = 6_000;

  /**
   * One scheduled fault.
   *
   * @param quietMillis the delay before the fault
   * @param pick selects the target member, modulo the number of members, if the fault needs one
   */
  public record Step(int quietMillis, FaultKind kind, int pick, int durationMillis) {

    /** Returns the randomness left in {@code pick} after a member has been selected. */
    int variant(List<String> members) {
      return pick / members.size();
    }

    /** Sleeps for the duration of the fault. */
    void hold() throws InterruptedException {
      TimeUnit.MILLISECONDS.sleep(durationMillis);
    }
  }

  private final RandomGenerator random;
  private final List<FaultKind> kinds;
  private final int quietPeriodMillis;

  /**
   * @param kinds at least one; a kind that is listed twice is selected twice as often
   * @param quietPeriod the minimum delay before each step
   */
  public FaultSchedule(RandomGenerator random, List<FaultKind> kinds, Duration quietPeriod) {
    this.random = random;
    this.kinds = List.copyOf(kinds);
    this.quietPeriodMillis = Math.toIntExact(quietPeriod.toMillis());
  }

  public Step next() {
    return new Step(
        quietPeriodMillis + random.nextInt(MIN_QUIET_MILLIS, MAX_QUIET_MILLIS),
        kinds.get(random.nextInt(kinds.size())),
        random.nextInt(Integer.MAX_VALUE),
        random.nextInt(MIN_DURATION_MILLIS, MAX_DURATION_MILLIS));
  }
}
