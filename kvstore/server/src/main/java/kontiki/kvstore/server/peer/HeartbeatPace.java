package kontiki.kvstore.server.peer;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts late heartbeats from the leader to one follower. As in etcd, a heartbeat is late after
 * twice the heartbeat interval. Every message counts as a heartbeat. Not thread-safe.
 */
final class HeartbeatPace {
  private final long intervalNanos;
  private final LongAdder late;
  private boolean begun;
  private long lastNanos;

  HeartbeatPace(long intervalNanos, LongAdder late) {
    this.intervalNanos = intervalNanos;
    this.late = late;
  }

  void sent(long nowNanos) {
    if (begun && nowNanos - lastNanos > 2 * intervalNanos) {
      late.increment();
    }
    begun = true;
    lastNanos = nowNanos;
  }
}
