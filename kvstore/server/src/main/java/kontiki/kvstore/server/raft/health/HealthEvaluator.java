package kontiki.kvstore.server.raft.health;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import kontiki.kvstore.server.raft.MemberProgress;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member has a {@link HealthProblem}. It has one only if the other voters that
 * do clearly better are a majority of the cluster. They can then serve without it, and a cluster
 * that is slow as a whole keeps its leader. Not thread-safe.
 */
final class HealthEvaluator {
  /** How many times faster the other members must be. */
  private static final int FACTOR = 4;

  /** Any busy host has shorter delays, however short the election timeout is. */
  private static final long MIN_SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * This member's state at one moment.
   *
   * @param blockedNanos for how long the current write to the log has been running
   * @param syncNanos the typical duration of a log sync
   * @param wakeUpNanos by how much a thread typically wakes up late
   */
  record Sample(
      long nanos,
      long commitIndex,
      long appliedIndex,
      long blockedNanos,
      long syncNanos,
      long wakeUpNanos,
      boolean isDiskFull) {}

  private final long timeoutNanos;
  private final long slowNanos;

  // One committed entry is timed at a time: since when this member has known of it, and how long
  // it took until the others were seen to have applied it.
  private long timedIndex = -1;
  private long timedSinceNanos;
  private long othersApplyNanos = NEVER;

  HealthEvaluator(Duration electionTimeout) {
    this.timeoutNanos = electionTimeout.toNanos();
    this.slowNanos = Math.max(MIN_SLOW_NANOS, timeoutNanos / 10);
  }

  /** Returns whether the member is slow enough to be compared with others. Called periodically. */
  boolean isSuspect(Sample own) {
    return applyNanos(own) > slowNanos
        || diskNanos(own) > 0
        || own.wakeUpNanos > slowNanos
        || own.isDiskFull;
  }

  /**
   * @param responses the current state of those other voters that responded
   * @param majority the number of voters that can elect a leader
   */
  @Nullable HealthProblem evaluate(Sample own, Collection<MemberProgress> responses, int majority) {
    List<MemberProgress> fit = responses.stream().filter(other -> !other.isUnfit()).toList();
    Predicate<Predicate<MemberProgress>> majorityIs =
        condition -> fit.stream().filter(condition).count() >= majority;
    long applyNanos = applyNanos(own);
    if (othersApplyNanos == NEVER && majorityIs.test(other -> other.appliedIndex() >= timedIndex)) {
      othersApplyNanos = applyNanos;
    }
    if (majorityIs.test(other -> other.delayNanos() < diskNanos(own) / FACTOR)) {
      return HealthProblem.SLOW_DISK;
    }
    if (own.isDiskFull && fit.size() >= majority) {
      return HealthProblem.FULL_DISK;
    }
    if (own.wakeUpNanos > slowNanos
        && majorityIs.test(other -> other.delayNanos() < own.wakeUpNanos / FACTOR)) {
      return HealthProblem.SLOW_CPU;
    }
    if (applyNanos > timeoutNanos
        && applyNanos / FACTOR > othersApplyNanos
        && fit.size() >= majority) {
      return HealthProblem.SLOW_APPLY;
    }
    return majorityIs.test(MemberProgress::cannotReachSender) ? HealthProblem.UNREACHABLE : null;
  }

  /** Returns the disk's latency, or 0 if it is acceptable. */
  private long diskNanos(Sample own) {
    return Math.max(
        own.blockedNanos > timeoutNanos ? own.blockedNanos : 0,
        own.syncNanos > slowNanos ? own.syncNanos : 0);
  }

  /** Returns for how long the timed entry has been waiting, and times another if it is applied. */
  private long applyNanos(Sample own) {
    if (own.appliedIndex >= timedIndex) {
      timedIndex = own.commitIndex;
      timedSinceNanos = own.nanos;
      othersApplyNanos = NEVER;
    }
    return own.nanos - timedSinceNanos;
  }
}
