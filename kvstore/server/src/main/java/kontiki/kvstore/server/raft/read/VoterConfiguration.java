package kontiki.kvstore.server.raft.read;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Defines the quorum: a majority of the current voters and, during a membership change, also a
 * majority of the previous voters.
 *
 * @param current the IDs of the current voters
 * @param previous the IDs of the previous voters; empty if no change is in progress
 */
public record VoterConfiguration(List<Long> current, List<Long> previous) {
  /** Returns a configuration with no change in progress. */
  static VoterConfiguration stable(Collection<Long> ids) {
    return new VoterConfiguration(List.copyOf(ids), List.of());
  }

  Set<Long> all() {
    Set<Long> all = new TreeSet<>(current);
    all.addAll(previous);
    return all;
  }

  /** Returns whether the IDs form a quorum, so that every decision needs one of them. */
  boolean isQuorum(Set<Long> ids) {
    return isMajority(current, ids) && (previous.isEmpty() || isMajority(previous, ids));
  }

  private static boolean isMajority(List<Long> voters, Set<Long> ids) {
    return voters.stream().filter(ids::contains).count() > voters.size() / 2;
  }
}
