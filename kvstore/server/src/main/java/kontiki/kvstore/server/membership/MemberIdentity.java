package kontiki.kvstore.server.membership;

import java.util.List;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.server.peer.PeerAddress;
import kontiki.kvstore.server.raft.RaftMember;

/**
 * A member's identity and the peers it knows at startup.
 *
 * @param members the initial members, or the members at the time this one joined
 * @param joined whether this member joined a running cluster
 */
public record MemberIdentity(long clusterId, Member self, List<Member> members, boolean joined) {
  /** Returns the initial Raft group: the voting members and this member. */
  public List<RaftMember> raftGroup() {
    return raftMembers(
        members.stream()
            .filter(member -> !member.getIsLearner() || member.getID() == self.getID())
            .toList());
  }

  static List<RaftMember> raftMembers(List<Member> members) {
    return members.stream()
        .filter(member -> member.getPeerURLsCount() > 0)
        .map(member ->
            new RaftMember(member.getID(), PeerAddress.ofUrl(member.getPeerURLs(0)).text()))
        .toList();
  }
}
