package kontiki.node.host.plane;

import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.kvstore.api.pb.Member;

/**
 * Reports the etcd members and how many more failures the cluster tolerates. Does no I/O.
 *
 * @param members all members
 * @param answering the IDs of the members that currently respond
 */
public record StoreOutlook(List<Member> members, Set<Long> answering) {

  public StoreOutlook {
    members = List.copyOf(members);
    answering = Set.copyOf(answering);
  }

  /** Returns how many voters can fail before quorum is lost. Negative if it is already lost. */
  int spare() {
    long voters = members.stream().filter(StoreMembers::votes).count();
    long present =
        members.stream()
            .filter(StoreMembers::votes)
            .filter(one -> answering.contains(one.getID()))
            .count();
    return Math.toIntExact(present - (voters / 2 + 1));
  }

  /**
   * Returns whether a member may restart: either quorum survives it, or it is the only voter and is
   * healthy.
   */
  public boolean sparesOne() {
    return members.stream().filter(StoreMembers::votes).count() == 1 ? spare() >= 0 : spare() > 0;
  }

  /** Returns a one-line summary. */
  public String text() {
    List<Member> voters = members.stream().filter(StoreMembers::votes).toList();
    StringBuilder text = new StringBuilder("Store: ");
    text.append(voters.size())
        .append(voters.size() == 1 ? " member, " : " members, ")
        .append(names(voters));
    List<Member> away = voters.stream().filter(one -> !answering.contains(one.getID())).toList();
    if (!away.isEmpty()) {
      text.append("; unreachable: ").append(names(away));
    }
    int spare = spare();
    if (spare < 0) {
      text.append(". Quorum is lost: writes fail until ")
          .append(-spare)
          .append(" more voting member(s) recover.");
    } else if (spare == 0) {
      text.append(
          away.isEmpty()
              ? ". It tolerates no member failure."
              : ". It tolerates no further failure.");
    } else {
      text.append(". It survives the loss of ").append(spare).append('.');
    }
    List<Member> others = members.stream().filter(one -> !StoreMembers.votes(one)).toList();
    if (!others.isEmpty()) {
      text.append(' ')
          .append(names(others))
          .append(others.size() == 1 ? " is a" : " are each a")
          .append(" learner (non-voting)")
          .append(voters.size() == 1 ? " until a third control plane joins." : ".");
    }
    return text.toString();
  }

  private static String names(List<Member> members) {
    return members.stream().map(StoreOutlook::name).collect(Collectors.joining(", "));
  }

  /** Returns the member's name, with its host address unless that is loopback. */
  private static String name(Member member) {
    String host = URI.create(member.getPeerURLs(0)).getHost();
    if (member.getName().isEmpty()) {
      return host;
    }
    return host.startsWith("127.") ? member.getName() : member.getName() + " (" + host + ")";
  }
}
