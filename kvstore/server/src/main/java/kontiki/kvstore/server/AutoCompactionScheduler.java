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
final class AutoCompactionScheduler {
  static final Duration REVISIONS_INTERVAL = Duration.ofMinutes(5);
  private static final Duration MAX_INTERVAL = Duration.ofHours(1);
  private static final int SAMPLES_PER_INTERVAL = 10;

  private final CompactionRetention retention;
  private final long sampleIntervalNanos;
  // The current revision at each recent sample, oldest first.
  private final ArrayDeque<Long> samples = new ArrayDeque<>();
  private final int maxSamples;
  private long nextSampleNanos;
  private long waitStartNanos;
  private long waitNanos;
  private long compactedRevision;

  AutoCompactionScheduler(CompactionRetention retention, long nowNanos, long revision) {
    this.retention = retention;
    this.waitStartNanos = nowNanos;
    switch (retention) {
      case CompactionRetention.Period period -> {
        this.sampleIntervalNanos = interval(period) / SAMPLES_PER_INTERVAL;
        this.waitNanos = period.period().toNanos();
        this.maxSamples = Math.toIntExact(waitNanos / Math.max(1, sampleIntervalNanos)) + 1;
      }
      case CompactionRetention.Revisions _, CompactionRetention.Everything _ -> {
        this.sampleIntervalNanos = REVISIONS_INTERVAL.toNanos();
        this.maxSamples = 1;
      }
    }
    this.nextSampleNanos = nowNanos + sampleIntervalNanos;
    samples.add(revision);
  }

  Duration sampleInterval() {
    return Duration.ofNanos(sampleIntervalNanos);
  }

  /**
   * Returns the revision to compact at now, if any. A compaction stays due at the next sample until
   * {@link #markCompacted} is called.
   *
   * @param revision the current revision
   * @param isLeader whether this member is the leader; only the leader compacts
   */
  OptionalLong poll(long nowNanos, long revision, boolean isLeader) {
    if (nowNanos - nextSampleNanos < 0) {
      return OptionalLong.empty();
    }
    nextSampleNanos = nowNanos + sampleIntervalNanos;
    OptionalLong due = isLeader ? dueRevision(nowNanos, revision) : OptionalLong.empty();
    if (samples.size() == maxSamples) {
      samples.remove();
    }
    samples.add(revision);
    return due;
  }

  /** Records that the store was compacted at {@code revision}. */
  void markCompacted(long nowNanos, long revision) {
    compactedRevision = revision;
    waitStartNanos = nowNanos;
  }

  private OptionalLong dueRevision(long nowNanos, long revision) {
    return switch (retention) {
      case CompactionRetention.Everything _ -> OptionalLong.empty();
      case CompactionRetention.Revisions revisions -> unlessCompacted(revision - revisions.count());
      case CompactionRetention.Period period -> {
        if (nowNanos - waitStartNanos < waitNanos) {
          yield OptionalLong.empty();
        }
        OptionalLong due = unlessCompacted(samples.element());
        if (due.isPresent()) {
          waitNanos = interval(period);
        }
        yield due;
      }
    };
  }

  private OptionalLong unlessCompacted(long revision) {
    return revision <= 0 || revision == compactedRevision
        ? OptionalLong.empty()
        : OptionalLong.of(revision);
  }

  private static long interval(CompactionRetention.Period period) {
    return Math.min(period.period().toNanos(), MAX_INTERVAL.toNanos());
  }
}
