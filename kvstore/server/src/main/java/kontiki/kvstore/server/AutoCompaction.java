package kontiki.kvstore.server;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/**
 * Decides when and at which revision to auto-compact, following etcd's rules. Periodic mode samples
 * the revision ten times per period (per hour for longer periods); the first compaction runs after
 * one period, later ones after at most an hour. Revision mode checks every five minutes. Every
 * member keeps the samples, so a new leader continues the schedule.
 *
 * <p>Has no clock or thread: a single thread must call {@link #poll} more often than the sample
 * interval.
 */
final class AutoCompaction {
  static final Duration REVISIONS_INTERVAL = Duration.ofMinutes(5);
  private static final Duration LONGEST_INTERVAL = Duration.ofHours(1);
  private static final int LOOKS = 10;

  private final Retention retention;
  private final long lookNanos;
  // The current revision at each recent sample, oldest first.
  private final ArrayDeque<Long> seen = new ArrayDeque<>();
  private final int seenLimit;
  private long nextLook;
  private long dueSince;
  private long waitNanos;
  private long compacted;

  AutoCompaction(Retention retention, long nowNanos, long revision) {
    this.retention = retention;
    this.dueSince = nowNanos;
    switch (retention) {
      case Retention.Period period -> {
        this.lookNanos = interval(period) / LOOKS;
        this.waitNanos = period.period().toNanos();
        this.seenLimit = Math.toIntExact(waitNanos / Math.max(1, lookNanos)) + 1;
      }
      case Retention.Revisions _, Retention.Everything _ -> {
        this.lookNanos = REVISIONS_INTERVAL.toNanos();
        this.seenLimit = 1;
      }
    }
    this.nextLook = nowNanos + lookNanos;
    seen.add(revision);
  }

  /**
   * Returns the revision to compact at now, if any. A compaction stays due at the next sample until
   * {@link #done} is called.
   *
   * @param revision the current revision
   * @param leads whether this member is the leader; only the leader compacts
   */
  OptionalLong poll(long nowNanos, long revision, boolean leads) {
    if (nowNanos - nextLook < 0) {
      return OptionalLong.empty();
    }
    nextLook = nowNanos + lookNanos;
    OptionalLong due = leads ? due(nowNanos, revision) : OptionalLong.empty();
    if (seen.size() == seenLimit) {
      seen.remove();
    }
    seen.add(revision);
    return due;
  }

  /** Records that the store was compacted at {@code revision}. */
  void done(long nowNanos, long revision) {
    compacted = revision;
    dueSince = nowNanos;
  }

  private OptionalLong due(long nowNanos, long revision) {
    return switch (retention) {
      case Retention.Everything _ -> OptionalLong.empty();
      case Retention.Revisions revisions -> unlessDone(revision - revisions.count());
      case Retention.Period period -> {
        if (nowNanos - dueSince < waitNanos) {
          yield OptionalLong.empty();
        }
        OptionalLong due = unlessDone(seen.element());
        if (due.isPresent()) {
          waitNanos = interval(period);
        }
        yield due;
      }
    };
  }

  private OptionalLong unlessDone(long revision) {
    return revision <= 0 || revision == compacted
        ? OptionalLong.empty()
        : OptionalLong.of(revision);
  }

  private static long interval(Retention.Period period) {
    return Math.min(period.period().toNanos(), LONGEST_INTERVAL.toNanos());
  }
}
