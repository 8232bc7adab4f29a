package kontiki.kvstore.server.membership;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.raft.MembershipStatus;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftGroupView;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft configuration in line with the member table in the store, which is the desired
 * state. The leader changes one member at a time, and adds a member only once it is running and has
 * caught up. Until then the member does not count toward the quorum: see
 * docs/decisions/0006-membership.md. Thread-safe; one thread calls {@link #tick} periodically.
 */
public final class MembershipReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);

  /** A member outside the Raft group counts as down if it has not been seen for this long. */
  private static final long LIVENESS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** How often a member that has no reason to doubt it checks that it is still a member. */
  private static final long STATUS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

  private final RaftNode node;
  private final MemberIdentity identity;
  private final HealthInterval healthInterval;
  private final MemberChangeHandler changes;
  private final RemovalDetector removal;
  private final Map<Long, Long> lastSeenNanos = new ConcurrentHashMap<>();
  private long nextStatusNanos = System.nanoTime();

  /**
   * The only member of a cluster checks at most once per status interval, and only after a write.
   */
  private volatile boolean isAlone;

  private long checkedIndex;

  private volatile List<Member> lastMembers;
  private volatile boolean learner;

  /** The step that Raft is executing. */
  private volatile MembershipPlan step = new MembershipPlan.NoChange();

  /**
   * @param responseTimeout the timeout for health checks of the other members
   * @param onRemoved called once when this member is no longer part of the cluster
   */
  public MembershipReconciler(
      RaftNode node,
      MemberIdentity identity,
      Duration responseTimeout,
      MembershipSettings settings,
      Consumer<Throwable> onRemoved) {
    this.node = node;
    this.identity = identity;
    this.lastMembers = identity.members();
    // The members that follow are checked one by one as they join.
    boolean startsWithCluster = !identity.joined() && identity.members().size() > 1;
    this.healthInterval =
        new HealthInterval(startsWithCluster ? settings.healthInterval() : Duration.ZERO);
    this.changes =
        new MemberChangeHandler(
            node, this, new ReconfigurationCheck(node, settings, responseTimeout, healthInterval));
    this.removal = new RemovalDetector(node, identity.self(), changes::isBusy, onRemoved);
  }

  /** Returns the handler of requests to change the member table. */
  public MemberChangeHandler changes() {
    return changes;
  }

  /** Returns whether this member is a learner (a non-voting member). */
  public boolean isLearner() {
    // A promotion must not wait for the next tick, nor until a slow member has applied it.
    return learner && isLearnerIn(members()) && !isVoterInLog();
  }

  private boolean isVoterInLog() {
    RaftGroupView group = node.members().view();
    return group.fromLog() && group.voters().contains(identity.self().getID());
  }

  private boolean isLearnerIn(List<Member> members) {
    return members.stream().anyMatch(m -> m.getID() == identity.self().getID() && m.getIsLearner());
  }

  /** Returns the members, sorted by ID. */
  public List<Member> members() {
    try (StoreView view = node.store().view()) {
      return members(view);
    }
  }

  private List<Member> members(StoreView view) {
    return view.isBootstrapped() ? view.members() : identity.members();
  }

  /** Returns another member's membership status, and records that the member is running. */
  public byte[] handle(PeerMessage.GetMembershipStatus message) {
    long id = message.member();
    if (lastSeenNanos.put(id, System.nanoTime()) == null) {
      reconcile();
    }
    if (!node.log().hasRecovered()) {
      throw new IllegalStateException("this member is still replaying its log");
    }
    try (StoreView view = node.store().view()) {
      MemberListResponse.Builder cluster =
          MemberListResponse.newBuilder()
              .setHeader(node.store().ids().header(0, view.state().appliedTerm()));
      if (view.isBootstrapped()) {
        cluster.addAllMembers(view.members());
        return new MembershipStatus(state(view, id), cluster.build()).encode();
      }
      if (identity.joined()) {
        throw new IllegalStateException("this member has not received the member table yet");
      }
      return new MembershipStatus(MembershipStatus.State.UNKNOWN, cluster.build()).encode();
    }
  }

  private MembershipStatus.State state(StoreView view, long id) {
    for (Member member : view.members()) {
      if (member.getID() == id) {
        // A member without a name was added later, and enters the Raft group only once it is
        // running.
        boolean inRaftGroup =
            member.getName().isEmpty() && node.members().view().all().contains(id);
        return inRaftGroup || member.getClientURLsCount() > 0
            ? MembershipStatus.State.STARTED
            : MembershipStatus.State.EXPECTED;
      }
    }
    if (!view.isRemoved(id)) {
      return MembershipStatus.State.UNKNOWN;
    }
    return mayBeInRaftGroup(id) ? MembershipStatus.State.STARTED : MembershipStatus.State.REMOVED;
  }

  public void tick() {
    long applied = node.store().state().appliedIndex();
    if (isAlone() && (applied == checkedIndex || System.nanoTime() - nextStatusNanos < 0)) {
      return;
    }
    checkedIndex = applied;
    List<Member> members = refreshMembers();
    RaftGroupView group = node.members().view();
    RaftStatus role = node.role();
    long now = System.nanoTime();
    healthInterval.update(role.hasLeader(), now);
    learner = isLearnerIn(members);
    boolean isEstablished =
        role.hasLeader()
            && group.fromLog()
            && group.all().contains(role.self())
            && MemberIds.of(members).contains(role.self())
            && node.newMemberGate().isConfirmed();
    isAlone = isEstablished && group.all().size() == 1;
    if (!isEstablished || now - nextStatusNanos >= 0) {
      nextStatusNanos = now + STATUS_INTERVAL_NANOS;
      removal.poll(members);
    }
    lastSeenNanos.values().removeIf(lastSeen -> now - lastSeen > LIVENESS_TIMEOUT_NANOS);
    reconcile();
  }

  /** Returns whether this was the cluster's only member, and its leader, at the last tick. */
  public boolean isAlone() {
    return isAlone && lastMembers.size() == 1;
  }

  /**
   * Passes the current member addresses to Raft and returns the members, sorted by ID. Synchronized
   * so that an older list cannot overwrite a newer one.
   */
  synchronized List<Member> refreshMembers() {
    List<Member> members = members();
    node.members().updateAddresses(MemberIdentity.raftMembers(members));
    lastMembers = members;
    return members;
  }

  /**
   * Asks the other members whether Raft stopped because this member was removed, and returns the
   * error to report. Blocks until they respond or time out.
   */
  public Throwable diagnose(Throwable failure) {
    // Any other failure is one of the disk, and is reported immediately.
    return failure instanceof IllegalStateException && removal.isRemoved(lastMembers)
        ? new EtcdMemberStartException(MemberBootstrap.removedMessage(identity.self()))
        : failure;
  }

  /** If this member is the leader, makes another one the leader. Returns whether it did. Blocks. */
  public boolean transferLeadership() {
    if (!node.role().isLeader()) {
      return false;
    }
    Set<Long> desired = MemberIds.of(lastMembers);
    return LeadershipTransfer.run(
        node, node.members().transferCandidates().stream().filter(desired::contains).toList());
  }

  /** Returns whether Raft has committed every change that is possible now. */
  synchronized boolean isSettled() {
    return step instanceof MembershipPlan.NoChange
        && !node.members().view().changing()
        && nextStep() instanceof MembershipPlan.NoChange;
  }

  /** Returns false only if the Raft group does not depend on the member, now or soon. */
  boolean mayBeInRaftGroup(long id) {
    boolean isJoining = step instanceof MembershipPlan.Configure next && next.voters().contains(id);
    RaftGroupView group = node.members().view();
    return isJoining || group.changing() || group.all().contains(id);
  }

  boolean isCommittedVoter(long id) {
    RaftGroupView group = node.members().view();
    return !group.changing() && group.voters().contains(id);
  }

  /** On the leader, starts the next step, unless one is running. */
  synchronized void reconcile() {
    if (!(step instanceof MembershipPlan.NoChange) || !node.role().isLeader()) {
      return;
    }
    MembershipPlan next = nextStep();
    switch (next) {
      case MembershipPlan.NoChange _ -> {}
      case MembershipPlan.TransferLeadership transfer -> {
        LOG.info("transferring leadership before leaving to={}", Long.toHexString(transfer.to()));
        track(next, node.members().transferLeadership(transfer.to(), TRANSFER_TIMEOUT));
      }
      case MembershipPlan.Configure configure -> {
        LOG.info(
            "configuring voters={} learners={}",
            names(configure.voters()),
            names(configure.learners()));
        track(next, node.members().configure(configure.voters(), configure.learners()));
      }
    }
  }

  private MembershipPlan nextStep() {
    try (StoreView view = node.store().view()) {
      if (!view.isBootstrapped()) {
        return new MembershipPlan.NoChange();
      }
    }
    return MembershipPlan.next(
        node.members().view(), refreshMembers(), lastSeenNanos.keySet(), identity.self().getID());
  }

  /** The next step follows a successful one immediately. A failed one is retried on a tick. */
  private void track(MembershipPlan started, CompletableFuture<Void> result) {
    step = started;
    var _ =
        result.whenCompleteAsync(
            (_, failure) -> {
              step = new MembershipPlan.NoChange();
              if (failure == null) {
                LOG.info("raft configuration changed");
                reconcile();
              } else {
                LOG.warn(
                    "raft configuration change failed, will retry reason={}", failure.toString());
              }
            },
            node.background());
  }

  private static List<String> names(List<Long> ids) {
    return ids.stream().map(Long::toHexString).toList();
  }
}
