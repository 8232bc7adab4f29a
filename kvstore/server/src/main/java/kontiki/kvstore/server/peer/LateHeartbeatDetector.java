package kontiki.kvstore.server.peer;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts late heartbeats from the leader to one follower. As in etcd, a heartbeat is late after
 * twice the heartbeat interval. Every message counts as a heartbeat. Not thread-safe.
 */
final class LateHeartbeatDetector {
  private final long intervalNanos;
  private final LongAdder late;
  private boolean started;
  private long lastNanos;

  LateHeartbeatDetector(long intervalNanos, LongAdder late) {
    this.intervalNanos = intervalNanos;
    this.late = late;
  }

  void recordSend(long nowNanos) {
    if (started && nowNanos - lastNanos > 2 * intervalNanos) {
      late.increment();
    }
    started = true;
    lastNanos = nowNanos;
  }
}
