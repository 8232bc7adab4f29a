package kontiki.kvstore.server.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftGroupView;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the membership of a running cluster. The member table in the store is the desired state.
 * The leader reconciles the Raft configuration with it, one member at a time, and adds a member
 * only once it is running and has caught up. Until then the member does not count toward the
 * quorum: see docs/decisions/0006-membership.md. Thread-safe; one thread calls {@link #tick}
 * periodically.
 */
public final class MembershipReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);

  /** A member outside the Raft group counts as down if it has not been seen for this long. */
  private static final long LIVENESS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** How long a request waits for a Raft configuration change, which continues afterwards. */
  private static final Duration RAFT_SYNC_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

  /** How long a removed member keeps running, so that it can respond to the removal request. */
  private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(1);

  private final RaftNode node;
  private final MemberIdentity identity;
  private final LeaderTenure tenure;
  private final ReconfigurationCheck check;
  private final Consumer<Throwable> onRemoved;
  private final AtomicBoolean left = new AtomicBoolean();
  private final Map<Long, Long> lastSeenNanos = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> changing = CompletableFuture.completedFuture(null);
  private volatile boolean learner;

  /**
   * @param responseTimeout the timeout for health checks of the other members
   * @param minLeaderTenure how long a member must have been the leader before it adds or removes
   *     members
   * @param onRemoved called once when this member is no longer part of the cluster
   */
  public MembershipReconciler(
      RaftNode node,
      MemberIdentity identity,
      Duration responseTimeout,
      Duration minLeaderTenure,
      Consumer<Throwable> onRemoved) {
    this.node = node;
    this.identity = identity;
    this.tenure = new LeaderTenure(minLeaderTenure);
    this.check = new ReconfigurationCheck(node, identity.self().getID(), responseTimeout, tenure);
    this.onRemoved = onRemoved;
  }

  /** Returns whether this member is a learner (a non-voting member). */
  public boolean isLearner() {
    return learner;
  }

  /** Returns the members, sorted by ID. */
  public List<Member> members() {
    try (StoreView view = node.store().view()) {
      return members(view);
    }
  }

  private List<Member> members(StoreView view) {
    return view.isFounded() ? view.members() : identity.members();
  }

  /** Sends a change to the leader, which may be this member. The future always completes. */
  public CompletableFuture<Outcome> change(ChangeMembers change) {
    RaftStatus role = node.role();
    if (role.isLeader()) {
      return CompletableFuture.supplyAsync(() -> changeAsLeader(change), node.background());
    }
    if (!role.hasLeader() || role.leader() == role.self()) {
      return CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.NO_LEADER));
    }
    return node.request(
            role.leader(), new PeerMessage.ChangeMembers(MemberChangeCodec.encode(change)))
        .handle((responseTimeout, failure) ->
            failure == null
                ? MemberChangeCodec.decodeOutcome(responseTimeout)
                : new Outcome.Refused(EtcdError.TIMEOUT));
  }

  /** Handles a change forwarded by another member. Blocks. */
  public byte[] handle(PeerMessage.ChangeMembers message) {
    ChangeMembers change = MemberChangeCodec.decode(message.change());
    return MemberChangeCodec.encode(
        node.role().isLeader()
            ? changeAsLeader(change)
            : new Outcome.Refused(EtcdError.NOT_LEADER));
  }

  /** Returns another member's membership status, and records that the member is running. */
  public byte[] handle(PeerMessage.GetMembershipStatus message) {
    long id = message.member();
    lastSeenNanos.put(id, System.nanoTime());
    if (!node.hasRecovered()) {
      throw new IllegalStateException("this member is still replaying its log");
    }
    try (StoreView view = node.store().view()) {
      MemberListResponse.Builder cluster =
          MemberListResponse.newBuilder()
              .setHeader(node.store().ids().header(0, view.state().appliedTerm()));
      if (!view.isFounded()) {
        return new MembershipStatus(MembershipStatus.State.UNKNOWN, cluster.build()).encode();
      }
      cluster.addAllMembers(view.members());
      return new MembershipStatus(state(view, id), cluster.build()).encode();
    }
  }

  private MembershipStatus.State state(StoreView view, long id) {
    RaftGroupView group = node.members().view();
    for (Member member : view.members()) {
      if (member.getID() == id) {
        // A member without a name was added later, and enters the Raft group only once it is
        // running.
        boolean inRaftGroup = member.getName().isEmpty() && group.all().contains(id);
        return inRaftGroup || member.getClientURLsCount() > 0
            ? MembershipStatus.State.STARTED
            : MembershipStatus.State.EXPECTED;
      }
    }
    return view.isRemoved(id) && !group.changing() && !group.all().contains(id)
        ? MembershipStatus.State.REMOVED
        : MembershipStatus.State.UNKNOWN;
  }

  public void tick() {
    boolean removed;
    boolean founded;
    try (StoreView view = node.store().view()) {
      removed = view.isRemoved(identity.self().getID());
      founded = view.isFounded();
    }
    List<Member> members = refreshMembers();
    RaftGroupView group = node.members().view();
    RaftStatus role = node.role();
    tenure.update(role.isLeader(), System.nanoTime());
    learner =
        members.stream().anyMatch(m -> m.getID() == identity.self().getID() && m.getIsLearner());
    boolean inRaftGroup = group.fromLog() && group.all().contains(role.self());
    if (removed || !role.hasLeader() || !inRaftGroup || !node.newMemberGate().isConfirmed()) {
      announce(members, role.self());
    }
    Set<Long> live = liveMembers();
    if (founded && role.isLeader() && changing.isDone()) {
      execute(MembershipPlan.next(group, members, live, role.self()));
    }
  }

  /**
   * Passes the current member addresses to Raft and returns the members, sorted by ID. Synchronized
   * so that an older list cannot overwrite a newer one.
   */
  private synchronized List<Member> refreshMembers() {
    try (StoreView view = node.store().view()) {
      List<Member> members = members(view);
      node.members().updateAddresses(MemberIdentity.raftMembers(members));
      return members;
    }
  }

  private void announce(List<Member> members, long self) {
    for (Member member : members) {
      if (member.getID() != self) {
        var _ =
            node.request(member.getID(), new PeerMessage.GetMembershipStatus(self))
                .thenApply(MembershipStatus::decode)
                .thenAcceptAsync(this::onStatus, node.background());
      }
    }
  }

  private void onStatus(MembershipStatus status) {
    if (status.state() == MembershipStatus.State.REMOVED) {
      leave(MemberBootstrap.removedMessage(identity.self()));
    } else if (!node.newMemberGate().isConfirmed()) {
      if (status.state() == MembershipStatus.State.STARTED) {
        leave(MemberBootstrap.alreadyStartedMessage(identity.self()));
        return;
      }
      try {
        node.newMemberGate().confirm();
      } catch (IOException e) {
        onRemoved.accept(e);
      }
    }
  }

  /**
   * Asks the other members whether Raft stopped because this member was removed, and returns the
   * error to report. Blocks until they respond or time out.
   */
  public Throwable diagnose(Throwable failure) {
    if (!(failure instanceof IllegalStateException)) {
      // A disk failure: report it immediately.
      return failure;
    }
    for (Member member : identity.members()) {
      if (member.getID() == identity.self().getID()) {
        continue;
      }
      try {
        MembershipStatus status =
            node.request(
                    member.getID(), new PeerMessage.GetMembershipStatus(identity.self().getID()))
                .thenApply(MembershipStatus::decode)
                .orTimeout(RAFT_SYNC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (status.state() == MembershipStatus.State.REMOVED) {
          pause(SHUTDOWN_DELAY);
          return new EtcdMemberStartException(MemberBootstrap.removedMessage(identity.self()));
        }
      } catch (CompletionException e) {
        LOG.debug("no response member={}", member.getName());
      }
    }
    return failure;
  }

  private void leave(String reason) {
    if (left.compareAndSet(false, true)) {
      Thread.ofVirtual()
          .start(() -> {
            pause(SHUTDOWN_DELAY);
            onRemoved.accept(new EtcdMemberStartException(reason));
          });
    }
  }

  private Set<Long> liveMembers() {
    long now = System.nanoTime();
    lastSeenNanos.values().removeIf(lastSeen -> now - lastSeen > LIVENESS_TIMEOUT_NANOS);
    return new HashSet<>(lastSeenNanos.keySet());
  }

  private void execute(MembershipPlan plan) {
    switch (plan) {
      case MembershipPlan.NoChange _ -> {}
      case MembershipPlan.TransferLeadership handOver -> {
        LOG.info("transferring leadership before leaving to={}", Long.toHexString(handOver.to()));
        changing = logResult(node.members().transferLeadership(handOver.to(), TRANSFER_TIMEOUT));
      }
      case MembershipPlan.Configure configure -> {
        LOG.info(
            "configuring voters={} learners={}",
            names(configure.voters()),
            names(configure.learners()));
        changing = logResult(node.members().configure(configure.voters(), configure.learners()));
      }
    }
  }

  private static List<String> names(List<Long> ids) {
    return ids.stream().map(Long::toHexString).toList();
  }

  private static CompletableFuture<Void> logResult(CompletableFuture<Void> change) {
    return change.handle((_, failure) -> {
      if (failure == null) {
        LOG.info("raft configuration changed");
      } else {
        LOG.warn("raft configuration change failed, will retry reason={}", failure.toString());
      }
      return null;
    });
  }

  private Outcome changeAsLeader(ChangeMembers change) {
    EtcdError error = check.validate(change, refreshMembers());
    if (error != null) {
      LOG.warn("membership change rejected change={} reason={}", change, error.message());
      return new Outcome.Refused(error);
    }
    Outcome outcome = node.proposer().propose(change).join();
    if (outcome instanceof Outcome.Done) {
      refreshMembers();
      awaitRaft(change);
    }
    return outcome;
  }

  private void awaitRaft(ChangeMembers change) {
    long deadline = System.nanoTime() + RAFT_SYNC_TIMEOUT.toNanos();
    boolean mayWait = true;
    while (mayWait && !isInRaftConfiguration(change) && System.nanoTime() - deadline < 0) {
      mayWait = pause(POLL_INTERVAL);
    }
  }

  /** Sleeps. Returns false if the thread was interrupted. */
  private static boolean pause(Duration time) {
    try {
      Thread.sleep(time);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isInRaftConfiguration(ChangeMembers change) {
    RaftGroupView group = node.members().view();
    return switch (change.kind()) {
      case FOUND, ADD, UPDATE -> true;
      case REMOVE ->
          !group.changing()
              && change.members().stream().noneMatch(m -> group.all().contains(m.getID()));
      case PROMOTE ->
          !group.changing()
              && change.members().stream().noneMatch(m -> group.learners().contains(m.getID()));
    };
  }
}
