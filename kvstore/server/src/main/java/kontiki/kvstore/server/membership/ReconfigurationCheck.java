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
import java.util.function.LongPredicate;
import kontiki.base.time.Deadline;
import kontiki.base.time.Poller;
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

  /** The fraction of the leader's log that a learner must have to be promoted. */
  private static final double LEARNER_READY_RATIO = 0.9;

  private final RaftNode node;
  private final MembershipSettings settings;
  private final Duration timeout;
  private final HealthInterval healthInterval;

  ReconfigurationCheck(
      RaftNode node, MembershipSettings settings, Duration timeout, HealthInterval healthInterval) {
    this.node = node;
    this.settings = settings;
    this.timeout = timeout;
    this.healthInterval = healthInterval;
  }

  /** Returns the reason to reject the change, or null if it may be proposed. */
  @Nullable EtcdError validate(ChangeMembers change, List<Member> members, Deadline deadline) {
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
          known.isEmpty() || !known.get().getIsLearner()
              ? null
              : validatePromote(subject, voters, deadline);
    };
  }

  private @Nullable EtcdError validateAdd(Member added, List<Member> voters, List<Member> members) {
    EtcdError error = settings.strictCheck() ? validateQuorumAfterAdd(added, voters) : null;
    if (error != null || !added.getIsLearner()) {
      return error;
    }
    boolean isDuplicate =
        members.stream()
            .flatMap(member -> member.getPeerURLsList().stream())
            .anyMatch(added.getPeerURLsList()::contains);
    int learners = members.size() - voters.size();
    if (learners == 0 && settings.maxLearners() > 0) {
      return null;
    }
    if (isDuplicate) {
      return EtcdError.PEER_URL_EXIST;
    }
    return learners < settings.maxLearners() ? null : EtcdError.TOO_MANY_LEARNERS;
  }

  private @Nullable EtcdError validateQuorumAfterAdd(Member added, List<Member> voters) {
    long started = voters.stream().filter(ReconfigurationCheck::isStarted).count();
    int after = voters.size() + 1;
    boolean singleMember = started == 1 && after == 2;
    if (!added.getIsLearner() && !singleMember && started < after / 2 + 1) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    // The new member counts as unreachable.
    boolean healthy =
        healthInterval.hasElapsed(System.nanoTime())
            && reachableMembers(voters).size() >= after / 2 + 1;
    return voters.size() == 1 || healthy ? null : EtcdError.UNHEALTHY;
  }

  private @Nullable EtcdError validateRemove(Member removed, List<Member> voters) {
    List<Member> rest =
        voters.stream().filter(member -> member.getID() != removed.getID()).toList();
    long started = rest.stream().filter(ReconfigurationCheck::isStarted).count();
    if (!settings.strictCheck()) {
      // Some member must be left to lead the cluster.
      return started == 0 ? EtcdError.MEMBER_NOT_ENOUGH_STARTED : null;
    }
    if (started < rest.size() / 2 + 1) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    Set<Long> active = reachableMembers(voters);
    // A member that is still joining has no vote.
    active.retainAll(node.members().view().voters());
    if (!active.contains(removed.getID())) {
      return null;
    }
    boolean healthy =
        healthInterval.hasElapsed(System.nanoTime()) && active.size() - 1 >= rest.size() / 2 + 1;
    return healthy ? null : EtcdError.UNHEALTHY;
  }

  private @Nullable EtcdError validatePromote(
      Member learner, List<Member> voters, Deadline deadline) {
    long required = (long) Math.ceil(LEARNER_READY_RATIO * node.commitIndex());
    // The promotion itself needs the rest of the time.
    Deadline catchUp = deadline.halfway();
    // As in etcd, the learner's log counts: a member that has just started applies it slowly.
    LongPredicate isInSync =
        applied -> Math.max(applied, node.members().commitIndexOf(learner.getID())) >= required;
    if (!node.members().view().learners().contains(learner.getID())
        || !awaitAppliedIndex(learner.getID(), isInSync, catchUp)) {
      return EtcdError.LEARNER_NOT_READY;
    }
    long started = 1 + voters.stream().filter(ReconfigurationCheck::isStarted).count();
    return settings.strictCheck() && started < (voters.size() + 1) / 2 + 1
        ? EtcdError.MEMBER_NOT_ENOUGH_STARTED
        : null;
  }

  /**
   * Returns whether another member's applied index meets the condition before the deadline. A slow
   * member is waited for. One that is down fails at once.
   */
  boolean awaitAppliedIndex(long member, LongPredicate condition, Deadline deadline) {
    ByteBuffer applied;
    do {
      applied =
          node.request(member, new PeerMessage.GetAppliedIndex())
              .orTimeout(
                  Math.max(timeout.toNanos(), deadline.remaining().toNanos()), TimeUnit.NANOSECONDS)
              .handle((response, _) -> response)
              .join();
      if (applied != null && condition.test(applied.getLong())) {
        return true;
      }
    } while (applied != null && new Poller(deadline).tryPause());
    return false;
  }

  /** Includes this member, which is the leader. */
  private Set<Long> reachableMembers(List<Member> members) {
    long self = node.role().self();
    Set<Long> others = MemberIds.of(members);
    boolean includesSelf = others.remove(self);
    Set<Long> reachable = new TreeSet<>(sendToAll(others, new PeerMessage.GetTerm()).keySet());
    if (includesSelf) {
      reachable.add(self);
    }
    return reachable;
  }

  private Map<Long, ByteBuffer> sendToAll(Set<Long> members, PeerMessage request) {
    Map<Long, CompletableFuture<ByteBuffer>> pending = new TreeMap<>();
    for (long member : members) {
      pending.put(
          member,
          node.request(member, request).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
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
