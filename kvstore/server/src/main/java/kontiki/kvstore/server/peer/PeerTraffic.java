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
  public record ByteCounters(LongAdder sent, LongAdder received) {}

  private final LongAdder lateHeartbeats = new LongAdder();
  private final Map<Long, ByteCounters> members =
      new ConcurrentSkipListMap<>(Long::compareUnsigned);

  ByteCounters forMember(long member) {
    return members.computeIfAbsent(member, _ -> new ByteCounters(new LongAdder(), new LongAdder()));
  }

  /** Returns the counters for the ID that a sender claims, or member 0's if it is unknown. */
  ByteCounters forSender(long member) {
    ByteCounters known = members.get(member);
    return known == null ? forMember(0) : known;
  }

  /** Returns the number of heartbeats that this member sent late as the leader. */
  public LongAdder lateHeartbeats() {
    return lateHeartbeats;
  }

  /** Returns the counters by member ID. */
  public Map<Long, ByteCounters> members() {
    return members;
  }
}
