package kontiki.kvstore.server.membership;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import org.jspecify.annotations.Nullable;

/**
 * Rejects membership changes that could cause quorum loss, following etcd's strict-reconfig-check:
 * enough members must have started, and enough must be reachable now. Blocks the caller.
 */
final class ReconfigurationCheck {
  /** The fraction of the leader's log that a learner must have applied to be promoted. */
  private static final double LEARNER_READY_RATIO = 0.9;

  private final RaftNode node;
  private final long self;
  private final Duration timeout;
  private final LeaderTenure tenure;

  ReconfigurationCheck(RaftNode node, long self, Duration timeout, LeaderTenure tenure) {
    this.node = node;
    this.self = self;
    this.timeout = timeout;
    this.tenure = tenure;
  }

  /** Returns the reason to reject the change, or null if it may be proposed. */
  @Nullable EtcdError validate(ChangeMembers change, List<Member> members) {
    Member subject = change.members().getFirst();
    Optional<Member> known =
        members.stream().filter(member -> member.getID() == subject.getID()).findFirst();
    List<Member> voters = members.stream().filter(member -> !member.getIsLearner()).toList();
    return switch (change.kind()) {
      // As in etcd, it must be possible to fix a wrong address while members are down.
      case FOUND, UPDATE -> null;
      case ADD -> validateAdd(subject, voters, members);
      // An unknown member, or the promotion of a voter, is rejected when the change is applied.
      case REMOVE ->
          known.isEmpty() || known.get().getIsLearner() ? null : validateRemove(subject, voters);
      case PROMOTE ->
          known.isEmpty() || !known.get().getIsLearner() ? null : validatePromote(subject, voters);
    };
  }

  private @Nullable EtcdError validateAdd(Member added, List<Member> voters, List<Member> members) {
    if (node.members().view().changing()
        || !MemberIds.of(members).containsAll(node.members().view().all())) {
      // A removed member is still in the Raft group, possibly at the new member's address.
      return EtcdError.UNHEALTHY;
    }
    long started = voters.stream().filter(ReconfigurationCheck::isStarted).count();
    int after = voters.size() + 1;
    boolean singleMember = started == 1 && after == 2;
    if (!added.getIsLearner() && !singleMember && started < after / 2 + 1) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    // The new member counts as unreachable.
    boolean healthy =
        tenure.isLongEnough(System.nanoTime()) && reachableMembers(voters).size() >= after / 2 + 1;
    return voters.size() == 1 || healthy ? null : EtcdError.UNHEALTHY;
  }

  private @Nullable EtcdError validateRemove(Member removed, List<Member> voters) {
    List<Member> rest =
        voters.stream().filter(member -> member.getID() != removed.getID()).toList();
    if (rest.stream().filter(ReconfigurationCheck::isStarted).count() < rest.size() / 2 + 1) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    Set<Long> active = reachableMembers(voters);
    if (!active.contains(removed.getID())) {
      return null;
    }
    boolean healthy =
        tenure.isLongEnough(System.nanoTime()) && active.size() - 1 >= rest.size() / 2 + 1;
    return healthy ? null : EtcdError.UNHEALTHY;
  }

  private @Nullable EtcdError validatePromote(Member learner, List<Member> voters) {
    long started = 1 + voters.stream().filter(ReconfigurationCheck::isStarted).count();
    Optional<Long> applied =
        sendToAll(List.of(learner), new PeerMessage.GetAppliedIndex()).values().stream()
            .map(ByteBuffer::getLong)
            .findFirst();
    if (!node.members().view().learners().contains(learner.getID())
        || applied.isEmpty()
        || applied.get() < LEARNER_READY_RATIO * node.commitIndex()) {
      return EtcdError.LEARNER_NOT_READY;
    }
    return started < (voters.size() + 1) / 2 + 1 ? EtcdError.MEMBER_NOT_ENOUGH_STARTED : null;
  }

  private Set<Long> reachableMembers(List<Member> members) {
    Set<Long> reachable = new TreeSet<>(sendToAll(members, new PeerMessage.GetTerm()).keySet());
    if (members.stream().anyMatch(member -> member.getID() == self)) {
      reachable.add(self);
    }
    return reachable;
  }

  private Map<Long, ByteBuffer> sendToAll(List<Member> members, PeerMessage request) {
    Map<Long, CompletableFuture<ByteBuffer>> pending = new TreeMap<>();
    for (Member member : members) {
      if (member.getID() != self) {
        pending.put(
            member.getID(),
            node.request(member.getID(), request)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
    Map<Long, ByteBuffer> responses = new TreeMap<>();
    pending.forEach((id, response) ->
        response
            .handle((content, failure) -> failure == null ? responses.put(id, content) : null)
            .join());
    return responses;
  }

  private static boolean isStarted(Member member) {
    return member.getClientURLsCount() > 0;
  }
}
