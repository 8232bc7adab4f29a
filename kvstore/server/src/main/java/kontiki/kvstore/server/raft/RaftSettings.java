package kontiki.kvstore.server.raft;

import java.time.Duration;
import kontiki.kvstore.server.peer.PeerLimits;
import kontiki.pki.transport.TransportLimits;

/**
 * The Raft tuning settings of a member.
 *
 * @param heartbeat the heartbeat interval; Ratis always uses half the election timeout, so this
 *     value is only validated against that
 * @param election the election timeout; a follower campaigns after 1 to 1.5 times this without a
 *     message from the leader
 * @param firstElection the election timeout of a member that has just started and knows no leader
 * @param maxEntryBytes the maximum size of a log entry
 * @param flushEntries the number of entries after which the storage engine is flushed and the log
 *     may be compacted
 * @param retainedEntries the number of entries before the flushed index that are retained for slow
 *     followers
 */
public record RaftSettings(
    Duration heartbeat,
    Duration election,
    Duration firstElection,
    int maxEntryBytes,
    long flushEntries,
    long retainedEntries) {
  /** A frame must hold a full append plus some overhead. */
  private static final int FRAME_SIZE_FACTOR = 2;

  public static final RaftSettings DEFAULT =
      new RaftSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          Duration.ofMillis(300),
          4 << 20,
          10_000,
          5_000);

  public RaftSettings {
    if (heartbeat.multipliedBy(2).compareTo(election) > 0) {
      throw new IllegalArgumentException(
          "the election timeout ("
              + election.toMillis()
              + " ms) must be at least twice the heartbeat interval ("
              + heartbeat.toMillis()
              + " ms)");
    }
  }

  /** Returns the limits for peer connections. */
  public PeerLimits peerLimits() {
    return new PeerLimits(
        FRAME_SIZE_FACTOR * maxEntryBytes,
        election,
        TransportLimits.DEFAULT.handshake(),
        election.multipliedBy(2),
        election.multipliedBy(3));
  }
}
