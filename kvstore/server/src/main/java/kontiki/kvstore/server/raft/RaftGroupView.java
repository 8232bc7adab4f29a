package kontiki.kvstore.server.raft;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The Raft group according to the latest configuration in a member's log.
 *
 * @param voters the voter IDs, from the new configuration if a change is in progress
 * @param learners the learner IDs
 * @param changing whether a change is in progress, or not known to be committed
 * @param fromLog whether the configuration comes from the log rather than from the startup settings
 */
public record RaftGroupView(
    List<Long> voters, List<Long> learners, boolean changing, boolean fromLog) {
  public Set<Long> all() {
    Set<Long> all = new TreeSet<>(voters);
    all.addAll(learners);
    return all;
  }
}
