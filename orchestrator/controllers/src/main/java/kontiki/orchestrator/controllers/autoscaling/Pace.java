package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying stabilization windows, rate limits and replica bounds to a recommendation.
 * Pure.
 *
 * @param stabilized the recommendation after stabilization
 * @param replicas the replica count after all limits
 * @param able the reason and message of the AbleToScale condition
 * @param limit the reason and message of the ScalingLimited condition
 * @param history the history including this recommendation
 */
record Pace(int stabilized, int replicas, Cause able, Cause limit, History history) {
  /**
   * Without {@code spec.behavior}, one step scales up to at most double the replicas, or to four.
   */
  private static final int JUMP = 4;

  private static final Cause READY =
      new Cause("ReadyForNewScale", "recommended size matches current size");
  private static final Cause HELD_UP =
      new Cause(
          "ScaleUpStabilized",
          "recent recommendations were lower than current one, applying the lowest recent"
              + " recommendation");
  private static final Cause HELD_DOWN =
      new Cause(
          "ScaleDownStabilized",
          "recent recommendations were higher than current one, applying the highest recent"
              + " recommendation");
  private static final Cause WITHIN =
      new Cause("DesiredWithinRange", "the desired count is within the acceptable range");
  private static final Cause TOO_MANY =
      new Cause(
          "TooManyReplicas", "the desired replica count is more than the maximum replica count");
  private static final Cause TOO_FEW =
      new Cause(
          "TooFewReplicas", "the desired replica count is less than the minimum replica count");
  private static final Cause TOO_FAST_UP =
      new Cause(
          "ScaleUpLimit",
          "the desired replica count is increasing faster than the maximum scale rate");
  private static final Cause TOO_FAST_DOWN =
      new Cause(
          "ScaleDownLimit",
          "the desired replica count is decreasing faster than the maximum scale rate");

  /** The reason and message of a condition. */
  record Cause(String reason, String message) {}

  /** The current, minimum, maximum and desired replica counts. */
  record Wish(int current, int least, int most, int wanted) {}

  boolean isLimited() {
    return replicas != stabilized;
  }

  static Pace of(
      Wish wish,
      @Nullable HorizontalPodAutoscalerBehavior behavior,
      History history,
      Duration stabilization,
      Instant now) {
    return behavior == null
        ? plain(wish, history, stabilization, now)
        : behaved(
            wish,
            ScalingRules.up(behavior.getScaleUp()),
            ScalingRules.down(behavior.getScaleDown(), stabilization),
            history,
            now);
  }

  private static Pace plain(Wish wish, History history, Duration stabilization, Instant now) {
    History remembered = history.wished(wish.wanted(), now, stabilization);
    int stabilized =
        remembered.wishes().stream().mapToInt(History.Moment::replicas).max().orElseThrow();
    int jump = Math.clamp(2L * wish.current(), JUMP, Integer.MAX_VALUE);
    int most = Math.min(wish.most(), jump);
    int replicas = stabilized;
    Cause limit = WITHIN;
    if (stabilized < wish.least()) {
      replicas = wish.least();
      limit = TOO_FEW;
    } else if (stabilized > most) {
      replicas = most;
      limit = wish.most() > jump ? TOO_FAST_UP : TOO_MANY;
    }
    Cause able = stabilized == wish.wanted() ? READY : HELD_DOWN;
    return new Pace(stabilized, replicas, able, limit, remembered);
  }

  private static Pace behaved(
      Wish wish, ScalingRules up, ScalingRules down, History history, Instant now) {
    int wanted = wish.wanted();
    int floor = heard(history, wanted, now.minus(up.window()), Math::min);
    int ceiling = heard(history, wanted, now.minus(down.window()), Math::max);
    int stabilized = Math.min(Math.max(wish.current(), floor), ceiling);
    Cause held = wanted >= wish.current() ? HELD_UP : HELD_DOWN;
    Duration kept = up.window().compareTo(down.window()) > 0 ? up.window() : down.window();
    int replicas = stabilized;
    Cause limit = WITHIN;
    if (stabilized > wish.current()) {
      int fast = up.most(wish.current(), history, now);
      int most = Math.min(wish.most(), fast);
      if (stabilized > most) {
        replicas = most;
        limit = wish.most() > fast ? TOO_FAST_UP : TOO_MANY;
      }
    } else if (stabilized < wish.current()) {
      int fast = down.fewest(wish.current(), history, now);
      int least = Math.max(wish.least(), fast);
      if (stabilized < least) {
        replicas = least;
        limit = wish.least() < fast ? TOO_FAST_DOWN : TOO_FEW;
      }
    }
    return new Pace(
        stabilized,
        replicas,
        stabilized == wanted ? READY : held,
        limit,
        history.wished(wanted, now, kept));
  }

  private static int heard(History history, int wanted, Instant since, IntBinaryOperator choice) {
    return history.wishes().stream()
        .filter(each -> each.at().isAfter(since))
        .mapToInt(History.Moment::replicas)
        .reduce(wanted, choice);
  }
}
