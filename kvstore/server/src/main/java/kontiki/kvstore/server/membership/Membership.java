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
import kontiki.kvstore.server.StartException;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftGroupView;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the membership of a running cluster. The member table in the store is the desired state.
 * The leader reconciles the Raft configuration with it, one member at a time, and adds a member
 * only once it is running and has caught up. Until then the member does not count toward the
 * quorum: see docs/decisions/0006-membership.md. Thread-safe; one thread calls {@link #tick}
 * periodically.
 */
public final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  /** A member outside the Raft group counts as down if it has not been seen for this long. */
  private static final long PRESENT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * How long a request waits for the Raft configuration to change. The change continues afterwards.
   */
  private static final Duration FOLLOWED = Duration.ofSeconds(1);

  private static final Duration LOOK = Duration.ofMillis(10);

  private static final Duration HAND_OVER = Duration.ofSeconds(1);

  /** How long a removed member keeps running, so that it can respond to the removal request. */
  private static final Duration FAREWELL = Duration.ofSeconds(1);

  private final RaftNode node;
  private final Identity identity;
  private final Tenure tenure;
  private final ReconfigurationCheck check;
  private final Consumer<Throwable> onRemoved;
  private final AtomicBoolean left = new AtomicBoolean();
  private final Map<Long, Long> heardNanos = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> changing = CompletableFuture.completedFuture(null);
  private volatile boolean learner;

  /**
   * @param answer the timeout for health checks of the other members
   * @param settled how long a member must have been the leader before it adds or removes members
   * @param onRemoved called once when this member is no longer part of the cluster
   */
  public Membership(
      RaftNode node,
      Identity identity,
      Duration answer,
      Duration settled,
      Consumer<Throwable> onRemoved) {
    this.node = node;
    this.identity = identity;
    this.tenure = new Tenure(settled);
    this.check = new ReconfigurationCheck(node, identity.self().getID(), answer, tenure);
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
    Role role = node.role();
    if (role.leads()) {
      return CompletableFuture.supplyAsync(() -> lead(change), node.background());
    }
    if (!role.hasLeader() || role.leader() == role.self()) {
      return CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.NO_LEADER));
    }
    return node.ask(role.leader(), new PeerMessage.ChangeMembers(ChangeMessage.encode(change)))
        .handle((answer, failure) ->
            failure == null
                ? ChangeMessage.decodeOutcome(answer)
                : new Outcome.Refused(EtcdError.TIMEOUT));
  }

  /** Handles a change forwarded by another member. Blocks. */
  public byte[] answer(PeerMessage.ChangeMembers message) {
    ChangeMembers change = ChangeMessage.decode(message.change());
    return ChangeMessage.encode(
        node.role().leads() ? lead(change) : new Outcome.Refused(EtcdError.NOT_LEADER));
  }

  /** Returns another member's membership status, and records that the member is running. */
  public byte[] answer(PeerMessage.Standing message) {
    long id = message.member();
    heardNanos.put(id, System.nanoTime());
    if (!node.hasRecovered()) {
      throw new IllegalStateException("this member is still replaying its log");
    }
    try (StoreView view = node.store().view()) {
      MemberListResponse.Builder cluster =
          MemberListResponse.newBuilder()
              .setHeader(node.store().ids().header(0, view.state().appliedTerm()));
      if (!view.isFounded()) {
        return new Standing(Standing.State.UNKNOWN, cluster.build()).encode();
      }
      cluster.addAllMembers(view.members());
      return new Standing(state(view, id), cluster.build()).encode();
    }
  }

  private Standing.State state(StoreView view, long id) {
    RaftGroupView group = node.members().view();
    for (Member member : view.members()) {
      if (member.getID() == id) {
        // A member without a name was added later, and enters the Raft group only once it is
        // running.
        boolean counted = member.getName().isEmpty() && group.all().contains(id);
        return counted || member.getClientURLsCount() > 0
            ? Standing.State.STARTED
            : Standing.State.EXPECTED;
      }
    }
    return view.isRemoved(id) && !group.changing() && !group.all().contains(id)
        ? Standing.State.REMOVED
        : Standing.State.UNKNOWN;
  }

  public void tick() {
    boolean removed;
    boolean founded;
    try (StoreView view = node.store().view()) {
      removed = view.isRemoved(identity.self().getID());
      founded = view.isFounded();
    }
    List<Member> members = know();
    RaftGroupView group = node.members().view();
    Role role = node.role();
    tenure.see(role.leads(), System.nanoTime());
    learner =
        members.stream().anyMatch(m -> m.getID() == identity.self().getID() && m.getIsLearner());
    boolean counted = group.logged() && group.all().contains(role.self());
    if (removed || !role.hasLeader() || !counted || !node.newcomer().isProven()) {
      announce(members, role.self());
    }
    Set<Long> present = present();
    if (founded && role.leads() && changing.isDone()) {
      follow(MembershipPlan.next(group, members, present, role.self()));
    }
  }

  /**
   * Passes the current member addresses to Raft and returns the members, sorted by ID. Synchronized
   * so that an older list cannot overwrite a newer one.
   */
  private synchronized List<Member> know() {
    try (StoreView view = node.store().view()) {
      List<Member> members = members(view);
      node.members().know(Identity.raftMembers(members));
      return members;
    }
  }

  private void announce(List<Member> members, long self) {
    for (Member member : members) {
      if (member.getID() != self) {
        var unused =
            node.ask(member.getID(), new PeerMessage.Standing(self))
                .thenApply(Standing::decode)
                .thenAcceptAsync(this::heard, node.background());
      }
    }
  }

  private void heard(Standing standing) {
    if (standing.state() == Standing.State.REMOVED) {
      leave(Bootstrap.removed(identity.self()));
    } else if (!node.newcomer().isProven()) {
      if (standing.state() == Standing.State.STARTED) {
        leave(Bootstrap.returning(identity.self()));
        return;
      }
      try {
        node.newcomer().prove();
      } catch (IOException e) {
        onRemoved.accept(e);
      }
    }
  }

  /**
   * Asks the other members whether Raft stopped because this member was removed, and returns the
   * error to report. Blocks until they respond or time out.
   */
  public Throwable explain(Throwable failure) {
    if (!(failure instanceof IllegalStateException)) {
      // A disk failure: report it immediately.
      return failure;
    }
    for (Member member : identity.members()) {
      if (member.getID() == identity.self().getID()) {
        continue;
      }
      try {
        Standing standing =
            node.ask(member.getID(), new PeerMessage.Standing(identity.self().getID()))
                .thenApply(Standing::decode)
                .orTimeout(FOLLOWED.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (standing.state() == Standing.State.REMOVED) {
          pause(FAREWELL);
          return new StartException(Bootstrap.removed(identity.self()));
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
            pause(FAREWELL);
            onRemoved.accept(new StartException(reason));
          });
    }
  }

  private Set<Long> present() {
    long now = System.nanoTime();
    heardNanos.values().removeIf(heard -> now - heard > PRESENT_NANOS);
    return new HashSet<>(heardNanos.keySet());
  }

  private void follow(MembershipPlan plan) {
    switch (plan) {
      case MembershipPlan.Nothing _ -> {}
      case MembershipPlan.HandOver handOver -> {
        LOG.info("transferring leadership before leaving to={}", Long.toHexString(handOver.to()));
        changing = logged(node.members().transferLeadership(handOver.to(), HAND_OVER));
      }
      case MembershipPlan.Configure configure -> {
        LOG.info(
            "configuring voters={} learners={}",
            names(configure.voters()),
            names(configure.learners()));
        changing = logged(node.members().configure(configure.voters(), configure.learners()));
      }
    }
  }

  private static List<String> names(List<Long> ids) {
    return ids.stream().map(Long::toHexString).toList();
  }

  private static CompletableFuture<Void> logged(CompletableFuture<Void> change) {
    return change.handle((_, failure) -> {
      if (failure == null) {
        LOG.info("raft configuration changed");
      } else {
        LOG.warn("raft configuration change failed, will retry reason={}", failure.toString());
      }
      return null;
    });
  }

  private Outcome lead(ChangeMembers change) {
    EtcdError refusal = check.refusal(change, know());
    if (refusal != null) {
      LOG.warn("membership change rejected change={} reason={}", change, refusal.message());
      return new Outcome.Refused(refusal);
    }
    Outcome outcome = node.proposer().propose(change).join();
    if (outcome instanceof Outcome.Done) {
      List<Member> unused = know();
      awaitRaft(change);
    }
    return outcome;
  }

  private void awaitRaft(ChangeMembers change) {
    long end = System.nanoTime() + FOLLOWED.toNanos();
    boolean mayWait = true;
    while (mayWait && !followed(change) && System.nanoTime() - end < 0) {
      mayWait = pause(LOOK);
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

  private boolean followed(ChangeMembers change) {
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
