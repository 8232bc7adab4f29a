package kontiki.kvstore.server.raft.proposal;

import java.time.Duration;

/**
 * Decides how long a {@link Proposer} waits for more requests. Clients that have just received a
 * response usually send their next request soon. Without a wait they miss the next entry, and the
 * clients split into two groups that take turns, which doubles the number of entries and log syncs.
 * Not thread-safe.
 */
final class BatchDelay {
  static final Duration MAX_DELAY = Duration.ofMillis(10);

  /** Fewer concurrent requests than this never wait. */
  static final int MIN_REQUESTS = 8;

  private final ProposerLimits limits;
  private long sentNanos;
  private long untilNanos;
  private int expected;

  BatchDelay(ProposerLimits limits) {
    this.limits = limits;
  }

  void sent(long now) {
    sentNanos = now;
    expected = 0;
  }

  /** Records that the last entry in flight was applied. The wait is at most half of its latency. */
  void applied(int completed, int queued, long now) {
    expected = completed + queued < MIN_REQUESTS ? 0 : completed + queued;
    untilNanos = now + Math.min((now - sentNanos) / 2, MAX_DELAY.toNanos());
  }

  /** Returns how much longer the queued requests wait, or 0 to send them now. */
  long remainingNanos(int queued, long queuedBytes, long now) {
    boolean isFull = queued >= limits.eagerBatch() || queuedBytes >= limits.maxBatchBytes();
    return isFull || queued >= expected ? 0 : Math.max(0, untilNanos - now);
  }
}
