package kontiki.kvstore.server.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import kontiki.base.time.Deadline;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.PeerClient;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.proposal.ProposerLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes requests to add, remove, promote and update members. The leader handles one at a time,
 * and responds when the change has taken effect, so that the client's next step can rely on it.
 * Thread-safe.
 */
public final class MemberChangeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChangeHandler.class);

  /** The same as for a write. */
  private static final Duration REQUEST_TIMEOUT = ProposerLimits.DEFAULT.timeout();

  /** How long a change waits for a member that is joining. A large snapshot takes longer. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(2);

  private static final Outcome NOT_LEADER = new Outcome.Refused(EtcdError.NOT_LEADER);
  private static final Outcome TIMED_OUT = new Outcome.Refused(EtcdError.TIMEOUT);

  private final RaftNode node;
  private final MembershipReconciler reconciler;
  private final ReconfigurationCheck check;
  private final ReentrantLock leaderLock = new ReentrantLock(true);
  private final AtomicInteger running = new AtomicInteger();

  MemberChangeHandler(RaftNode node, MembershipReconciler reconciler, ReconfigurationCheck check) {
    this.node = node;
    this.reconciler = reconciler;
    this.check = check;
  }

  /** Has the leader, which may be this member, make a change. The future always completes. */
  public CompletableFuture<Outcome> change(ChangeMembers change) {
    return CompletableFuture.supplyAsync(
        () -> counted(() -> changeAndCatchUp(change)), node.background());
  }

  /** Handles a change forwarded by another member. Blocks. */
  public byte[] handle(PeerMessage.ChangeMembers message) {
    ChangeMembers change = MemberChangeCodec.decode(message.change());
    return MemberChangeCodec.encode(
        counted(() -> changeAsLeader(change, Deadline.after(REQUEST_TIMEOUT))));
  }

  /** Returns whether a client or another member is waiting for a response. */
  boolean isBusy() {
    return running.get() > 0;
  }

  private Outcome counted(Supplier<Outcome> request) {
    running.incrementAndGet();
    try {
      return request.get();
    } finally {
      running.decrementAndGet();
    }
  }

  private Outcome changeAndCatchUp(ChangeMembers change) {
    Deadline deadline = Deadline.after(REQUEST_TIMEOUT);
    Outcome outcome = sendToLeader(change, deadline);
    while (outcome.equals(NOT_LEADER) && new Poller(deadline).tryPause()) {
      outcome = sendToLeader(change, deadline);
    }
    if (outcome instanceof Outcome.Done && !removesThisMember(change)) {
      // The member list that this member serves next must include the change.
      var _ = node.reads().barrier().join();
    }
    if (outcome.equals(NOT_LEADER)) {
      return node.role().hasLeader() ? TIMED_OUT : new Outcome.Refused(EtcdError.NO_LEADER);
    }
    return outcome;
  }

  /** Returns {@link #NOT_LEADER} only if the change was certainly not made. */
  private Outcome sendToLeader(ChangeMembers change, Deadline deadline) {
    RaftStatus role = node.role();
    if (!role.hasLeader() || role.leader() == role.self()) {
      return changeAsLeader(change, deadline);
    }
    try {
      return MemberChangeCodec.decodeOutcome(
          node.request(
                  role.leader(), new PeerMessage.ChangeMembers(MemberChangeCodec.encode(change)))
              .orTimeout(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)
              .join());
    } catch (CompletionException failure) {
      return PeerClient.neverSent(failure) ? NOT_LEADER : TIMED_OUT;
    }
  }

  private Outcome changeAsLeader(ChangeMembers change, Deadline deadline) {
    try {
      if (!leaderLock.tryLock(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
        return TIMED_OUT;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Outcome.Refused(EtcdError.STOPPED);
    }
    try {
      return validateAndApply(change, deadline);
    } finally {
      leaderLock.unlock();
    }
  }

  private Outcome validateAndApply(ChangeMembers change, Deadline deadline) {
    boolean dependsOnRaft =
        change.kind() == ChangeMembers.Kind.REMOVE || change.kind() == ChangeMembers.Kind.PROMOTE;
    if (dependsOnRaft) {
      // A member reports that it is ready shortly before it enters the Raft configuration.
      var _ = Poller.until(JOIN_TIMEOUT, () -> !node.role().isLeader() || reconciler.isSettled());
    }
    RaftStatus role = node.role();
    if (!role.isLeader()) {
      return NOT_LEADER;
    }
    List<Member> members = reconciler.refreshMembers();
    EtcdError error = check.validate(change, members, deadline);
    if (error != null) {
      LOG.warn("membership change rejected change={} reason={}", change, error.message());
      return new Outcome.Refused(error);
    }
    if (removesThisMember(change)) {
      // The caller retries with the next leader, which can complete the removal.
      var _ = reconciler.transferLeadership();
      return NOT_LEADER;
    }
    Outcome outcome =
        node.proposer().proposeAsLeader(withCountedLearners(change, members), role.term()).join();
    if (!(outcome instanceof Outcome.Done)) {
      return outcome;
    }
    reconciler.reconcile();
    return !dependsOnRaft || awaitEffect(change, deadline) ? outcome : TIMED_OUT;
  }

  private boolean removesThisMember(ChangeMembers change) {
    return change.kind() == ChangeMembers.Kind.REMOVE
        && change.members().getFirst().getID() == node.role().self();
  }

  /** Lets a learner pass the state machine's limit. See {@link ChangeMembers.Kind#ADD}. */
  private static ChangeMembers withCountedLearners(ChangeMembers change, List<Member> members) {
    if (change.kind() != ChangeMembers.Kind.ADD || !change.members().getFirst().getIsLearner()) {
      return change;
    }
    List<Member> all = new ArrayList<>(change.members());
    members.stream()
        .filter(Member::getIsLearner)
        .forEach(
            each -> all.add(Member.newBuilder().setID(each.getID()).setIsLearner(true).build()));
    return new ChangeMembers(change.kind(), all);
  }

  /** Waits until a removed member can be stopped safely, or a promoted one serves clients. */
  private boolean awaitEffect(ChangeMembers change, Deadline deadline) {
    long id = change.members().getFirst().getID();
    if (change.kind() == ChangeMembers.Kind.REMOVE) {
      return new Poller(deadline).tryAwait(() -> !reconciler.mayBeInRaftGroup(id));
    }
    // The promotion has succeeded, so these waits must end before the request times out.
    long promotion = node.store().state().appliedIndex();
    var _ = check.awaitAppliedIndex(id, applied -> applied >= promotion, deadline.halfway());
    // Raft makes one change at a time. If another member is joining, the vote follows later.
    var _ =
        new Poller(deadline.halfway().orEarlier(Deadline.after(JOIN_TIMEOUT)))
            .tryAwait(() -> reconciler.isCommittedVoter(id));
    return true;
  }
}
