package kontiki.kvstore.server.peer;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Wakes the leader's log appenders when an entry is committed, and tracks which followers have
 * clients waiting for commits. Thread-safe.
 */
public final class FollowerCommitNotifier {
  /** How long a follower counts as waiting after its last request. */
  private static final long AWAITED_NANOS = 1_000_000_000;

  private final Map<LogAppender, AppendDelay> appenders = new ConcurrentHashMap<>();
  private final Map<Long, Long> awaited = new ConcurrentHashMap<>();

  void add(LogAppender appender, AppendDelay delay) {
    appenders.put(appender, delay);
  }

  /** Returns the delays of all followers. */
  Collection<AppendDelay> delays() {
    return appenders.values();
  }

  void remove(LogAppender appender) {
    appenders.remove(appender);
  }

  /** Signals that the commit index may have advanced. Cheap, and a no-op on followers. */
  public void notifyAppenders() {
    for (LogAppender appender : appenders.keySet()) {
      appender.notifyLogAppender();
    }
  }

  /** Records that a client of the given member is waiting for the commit index. */
  public void markAwaitedBy(long member) {
    awaited.put(member, System.nanoTime());
    notifyAppenders();
  }

  /** Returns whether the member should be notified of commits immediately. */
  boolean isAwaitedBy(long member) {
    Long markedAt = awaited.get(member);
    return markedAt != null && System.nanoTime() - markedAt < AWAITED_NANOS;
  }
}
