package kontiki.kvstore.server.raft.checkpoint;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks members that have fallen behind the log and are fetching a snapshot. The log must not be
 * compacted until they resume replication; otherwise they would need another snapshot, and under
 * load would never catch up. Every member tracks this, because any of them may be the leader by
 * then. A member that is inactive for {@link #INACTIVITY_TIMEOUT} is dropped. Thread-safe.
 */
public final class SnapshotCatchUpTracker {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCatchUpTracker.class);

  static final Duration INACTIVITY_TIMEOUT = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;
  private final Map<Long, FollowerProgress> followers = new TreeMap<>();

  /** Guarded by the tracker's monitor. */
  private static final class FollowerProgress {
    private boolean fetched;
    private long committed;
    private long lastActiveNanos;
  }

  /** Takes a monotonic clock, such as {@link System#nanoTime}. */
  public SnapshotCatchUpTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Records activity from a member.
   *
   * @param fetched whether it has downloaded the whole snapshot and is about to install it
   */
  public synchronized void recordActivity(long member, boolean fetched) {
    FollowerProgress progress = followers.computeIfAbsent(member, _ -> new FollowerProgress());
    progress.fetched = fetched;
    progress.lastActiveNanos = nanoTime.getAsLong();
  }

  /**
   * Returns whether any member still needs the log to be retained. Called periodically.
   *
   * @param caughtUpIndex the commit index at which a member counts as caught up
   * @param committed returns the commit index of a member, given its ID
   * @param onFinished called for each member that no longer needs the log
   */
  public boolean needLog(long caughtUpIndex, LongUnaryOperator committed, LongConsumer onFinished) {
    List<Long> finished = new ArrayList<>();
    boolean isNeeded = removeFinished(caughtUpIndex, committed, finished);
    // Outside the lock, which an event loop takes: the callback uses the disk.
    finished.forEach(onFinished::accept);
    return isNeeded;
  }

  /** Drops all members and returns their IDs. */
  public synchronized List<Long> clear() {
    List<Long> members = List.copyOf(followers.keySet());
    followers.clear();
    return members;
  }

  private synchronized boolean removeFinished(
      long caughtUpIndex, LongUnaryOperator committed, List<Long> finished) {
    long now = nanoTime.getAsLong();
    for (Iterator<Map.Entry<Long, FollowerProgress>> it = followers.entrySet().iterator();
        it.hasNext(); ) {
      Map.Entry<Long, FollowerProgress> entry = it.next();
      long member = entry.getKey();
      FollowerProgress progress = entry.getValue();
      long reached = committed.applyAsLong(member);
      if (reached > progress.committed) {
        progress.committed = reached;
        progress.lastActiveNanos = now;
      }
      boolean caughtUp = progress.fetched && reached >= caughtUpIndex;
      if (caughtUp || now - progress.lastActiveNanos > INACTIVITY_TIMEOUT.toNanos()) {
        LOG.info(
            "follower={} {}",
            Long.toHexString(member),
            caughtUp
                ? "caught up after fetching a snapshot"
                : "became inactive while fetching a snapshot");
        it.remove();
        finished.add(member);
      }
    }
    return !followers.isEmpty();
  }
}
