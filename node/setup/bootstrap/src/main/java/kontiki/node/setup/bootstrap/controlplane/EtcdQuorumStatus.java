package kontiki.node.setup.bootstrap.controlplane;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Reports the etcd members and how many more failures the cluster tolerates. Does no I/O.
 *
 * @param responding the IDs of the members that currently respond
 */
public record EtcdQuorumStatus(List<Member> members, Set<Long> responding) {

  public EtcdQuorumStatus {
    members = List.copyOf(members);
    responding = Set.copyOf(responding);
  }

  private List<Member> voters() {
    return members.stream().filter(EtcdMembership::isVoter).toList();
  }

  /** Returns how many voters can fail before quorum is lost. Negative if it is already lost. */
  int failureTolerance() {
    long present = voters().stream().filter(member -> responding.contains(member.getID())).count();
    return Math.toIntExact(present - (voters().size() / 2 + 1));
  }

  /** A member may restart if quorum survives it, or if it is the only voter and is healthy. */
  public boolean allowsRestart() {
    return voters().size() == 1 ? failureTolerance() >= 0 : failureTolerance() > 0;
  }

  public JsonObject toJson() {
    List<JsonObject> rows =
        members.stream()
            .map(member ->
                JsonObject.of(
                    "name", member.getName(),
                    "peerURLs", member.getPeerURLsList(),
                    "voter", EtcdMembership.isVoter(member),
                    "reachable", responding.contains(member.getID())))
            .toList();
    return JsonObject.of("members", rows, "failureTolerance", failureTolerance());
  }

  /** Returns what to do about unreachable members, if the cluster still has a quorum. */
  public Optional<String> advice() {
    return members.stream()
        .filter(member -> EtcdMembership.isVoter(member) && failureTolerance() >= 0)
        .filter(member ->
            !responding.contains(member.getID()) && !name(member).equals(member.getName()))
        .findFirst()
        .map(member ->
            "Start the host of %s. If it is permanently lost, run '%s reset --lost %s' and join a new control plane."
                .formatted(name(member), ProgramName.NAME, member.getName()));
  }

  /** Returns a one-line summary. */
  public String text() {
    List<Member> voters = voters();
    StringBuilder text = new StringBuilder("Datastore: ");
    text.append(voters.size())
        .append(voters.size() == 1 ? " member, " : " members, ")
        .append(names(voters));
    List<Member> unreachable =
        voters.stream().filter(member -> !responding.contains(member.getID())).toList();
    if (!unreachable.isEmpty()) {
      text.append("; unreachable: ").append(names(unreachable));
    }
    int tolerance = failureTolerance();
    if (tolerance < 0) {
      text.append(". Quorum is lost: writes fail until ")
          .append(-tolerance)
          .append(" more voting member(s) recover.");
    } else if (tolerance == 0) {
      text.append(
          unreachable.isEmpty()
              ? ". It tolerates no member failure."
              : ". It tolerates no further failure.");
    } else {
      text.append(". It survives the loss of ").append(tolerance).append('.');
    }
    List<Member> learners =
        members.stream().filter(member -> !EtcdMembership.isVoter(member)).toList();
    if (!learners.isEmpty()) {
      text.append(' ')
          .append(names(learners))
          .append(learners.size() == 1 ? " is a" : " are each a")
          .append(" learner (non-voting)")
          .append(voters.size() == 1 ? " until a third control plane joins." : ".");
    }
    return text.toString();
  }

  private static String names(List<Member> members) {
    return members.stream().map(EtcdQuorumStatus::name).collect(Collectors.joining(", "));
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
