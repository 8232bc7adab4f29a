package kontiki.kvstore.server.raft;

/**
 * A member's view of the term and the leader at one moment.
 *
 * @param term the Raft term
 * @param leader the leader's ID, or 0 if none is known
 * @param self this member's ID
 * @param ready whether this member is the leader and has all entries that earlier leaders committed
 */
public record RaftStatus(long term, long leader, long self, boolean ready) {
  public boolean isLeader() {
    return leader == self && ready;
  }

  public boolean hasLeader() {
    return leader != 0;
  }
}
