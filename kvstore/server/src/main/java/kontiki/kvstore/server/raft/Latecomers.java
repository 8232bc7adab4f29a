package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.Iterator;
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
 * then. A member that is inactive for {@link #PATIENCE} is dropped. Thread-safe.
 */
final class Latecomers {
  private static final Logger LOG = LoggerFactory.getLogger(Latecomers.class);

  static final Duration PATIENCE = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;
  private final Map<Long, Latecomer> all = new TreeMap<>();

  /** Guarded by the tracker's monitor. */
  private static final class Latecomer {
    private boolean fetched;
    private long committed;
    private long heardNanos;
  }

  /**
   * @param nanoTime a monotonic clock, such as {@link System#nanoTime}
   */
  Latecomers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Records activity from a member.
   *
   * @param fetched whether it has downloaded the whole snapshot and is about to install it
   */
  synchronized void heard(long member, boolean fetched) {
    Latecomer one = all.computeIfAbsent(member, _ -> new Latecomer());
    one.fetched = fetched;
    one.heardNanos = nanoTime.getAsLong();
  }

  /**
   * Returns whether any member still needs the log to be retained. Called periodically.
   *
   * @param near the commit index at which a member counts as caught up
   * @param committed returns the commit index of a member, given its ID
   * @param over called for each member that no longer needs the log
   */
  synchronized boolean needLog(long near, LongUnaryOperator committed, LongConsumer over) {
    long now = nanoTime.getAsLong();
    for (Iterator<Map.Entry<Long, Latecomer>> it = all.entrySet().iterator(); it.hasNext(); ) {
      Map.Entry<Long, Latecomer> entry = it.next();
      long member = entry.getKey();
      Latecomer one = entry.getValue();
      long reached = committed.applyAsLong(member);
      if (reached > one.committed) {
        one.committed = reached;
        one.heardNanos = now;
      }
      boolean back = one.fetched && reached >= near;
      if (back || now - one.heardNanos > PATIENCE.toNanos()) {
        LOG.info(
            "follower={} {}",
            Long.toHexString(member),
            back
                ? "caught up after fetching a snapshot"
                : "became inactive while fetching a snapshot");
        it.remove();
        over.accept(member);
      }
    }
    return !all.isEmpty();
  }
}
