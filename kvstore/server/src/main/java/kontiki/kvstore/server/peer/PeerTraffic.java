package kontiki.kvstore.server.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the frame bytes sent to and received from each peer, excluding TLS overhead. As in etcd,
 * unknown peers are counted as member 0. Thread-safe.
 */
public final class PeerTraffic {
  /** Bytes since startup. */
  public record Bytes(LongAdder sent, LongAdder received) {}

  private final LongAdder lateHeartbeats = new LongAdder();
  private final Map<Long, Bytes> members = new ConcurrentSkipListMap<>(Long::compareUnsigned);

  Bytes with(long member) {
    return members.computeIfAbsent(member, _ -> new Bytes(new LongAdder(), new LongAdder()));
  }

  /**
   * Returns the counters for the ID that a sender claims, or those of member 0 if the ID is
   * unknown.
   */
  Bytes from(long member) {
    Bytes known = members.get(member);
    return known == null ? with(0) : known;
  }

  /** Returns the number of heartbeats that this member sent late as the leader. */
  public LongAdder lateHeartbeats() {
    return lateHeartbeats;
  }

  /** Returns the counters by member ID. */
  public Map<Long, Bytes> members() {
    return members;
  }
}
