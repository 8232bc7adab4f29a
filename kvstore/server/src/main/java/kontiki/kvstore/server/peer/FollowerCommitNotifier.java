package kontiki.kvstore.server.peer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Wakes the leader's log appenders when an entry is committed, and tracks which followers have
 * clients waiting for commits. Thread-safe.
 */
public final class FollowerCommitNotifier {
  /** How long a follower counts as waiting after its last request. */
  private static final long AWAITED_NANOS = 1_000_000_000;

  private final LongSupplier nanoClock;
  private final List<FollowerReplicator> replicators = new CopyOnWriteArrayList<>();
  private final List<AppendDelay> delays = new CopyOnWriteArrayList<>();
  private final Map<Long, Long> awaited = new ConcurrentHashMap<>();

  public FollowerCommitNotifier(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  void add(FollowerReplicator replicator, AppendDelay delay) {
    replicators.add(replicator);
    delays.add(delay);
  }

  /** Returns the delays of all followers. */
  Collection<AppendDelay> delays() {
    return delays;
  }

  void remove(FollowerReplicator replicator, AppendDelay delay) {
    replicators.remove(replicator);
    delays.remove(delay);
  }

  /** Signals that the commit index may have advanced. Cheap, and a no-op on followers. */
  public void notifyAppenders() {
    replicators.forEach(FollowerReplicator::wake);
  }

  /** Records that a client of the given member is waiting for the commit index. */
  public void markAwaitedBy(long member) {
    awaited.put(member, nanoClock.getAsLong());
    notifyAppenders();
  }

  /** Returns whether the member should be notified of commits immediately. */
  boolean isAwaitedBy(long member) {
    Long markedAt = awaited.get(member);
    return markedAt != null && nanoClock.getAsLong() - markedAt < AWAITED_NANOS;
  }
}
