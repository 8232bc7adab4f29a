package kontiki.kvstore.server.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.server.raft.RaftGroupView;

/**
 * The leader's next step in reconciling the Raft configuration with the member table. Each step
 * changes one member. Has no side effects.
 */
sealed interface MembershipPlan {
  /** The configuration matches the table, or a change is in progress. */
  record NoChange() implements MembershipPlan {}

  /** This member was removed and must transfer leadership first. */
  record TransferLeadership(long to) implements MembershipPlan {}

  /** Sets the members of the Raft group. */
  record Configure(List<Long> voters, List<Long> learners) implements MembershipPlan {}

  /**
   * @param table the desired members
   * @param live the desired members that are running but not yet in the Raft group
   */
  static MembershipPlan next(RaftGroupView group, List<Member> table, Set<Long> live, long self) {
    if (group.changing() || table.isEmpty()) {
      return new NoChange();
    }
    Set<Long> desired = MemberIds.of(table);
    for (long id : group.all()) {
      if (!desired.contains(id)) {
        return id == self ? transferLeadership(group, desired, self) : without(group, id);
      }
    }
    for (Member member : table) {
      long id = member.getID();
      boolean promoted = !member.getIsLearner() && group.learners().contains(id);
      boolean joins = !group.all().contains(id) && live.contains(id);
      if (promoted || joins) {
        Configure rest = without(group, id);
        return member.getIsLearner()
            ? new Configure(rest.voters, with(rest.learners, id))
            : new Configure(with(rest.voters, id), rest.learners);
      }
    }
    return new NoChange();
  }

  private static MembershipPlan transferLeadership(
      RaftGroupView group, Set<Long> desired, long self) {
    return group.voters().stream()
        .filter(id -> id != self && desired.contains(id))
        .findFirst()
        .<MembershipPlan>map(TransferLeadership::new)
        .orElseGet(NoChange::new);
  }

  private static Configure without(RaftGroupView group, long id) {
    return new Configure(
        group.voters().stream().filter(other -> other != id).toList(),
        group.learners().stream().filter(other -> other != id).toList());
  }

  private static List<Long> with(List<Long> ids, long id) {
    List<Long> all = new ArrayList<>(ids);
    all.add(id);
    return all;
  }
}
