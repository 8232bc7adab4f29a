package kontiki.kvstore.server.membership;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Automatically promotes a learner that has caught up, while this member is the leader. At each
 * probe the learner must have applied what was committed at the previous probe, continuously for
 * {@link #STABLE_PERIOD}. The promotion passes the same checks as a manual one. One thread calls
 * {@link #tick} periodically.
 */
public final class LearnerPromoter {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerPromoter.class);

  static final Duration STABLE_PERIOD = Duration.ofSeconds(5);

  /** A learner that does not respond within this time counts as lagging. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final RaftNode node;
  private final MembershipReconciler membership;
  private final LongSupplier nanoTime;
  private CompletableFuture<Void> pendingProbe = CompletableFuture.completedFuture(null);

  // Needs no lock: each probe completes before the next one starts.
  private long learner;
  private long committed;
  private long sinceNanos;

  public LearnerPromoter(RaftNode node, MembershipReconciler membership, LongSupplier nanoTime) {
    this.node = node;
    this.membership = membership;
    this.nanoTime = nanoTime;
  }

  public void tick() {
    if (!pendingProbe.isDone()) {
      return;
    }
    long candidate = node.role().isLeader() ? candidate() : 0;
    long requiredIndex = committed;
    committed = node.commitIndex();
    if (candidate != learner) {
      learner = candidate;
      sinceNanos = nanoTime.getAsLong();
    } else if (candidate != 0) {
      pendingProbe =
          node.request(candidate, new PeerMessage.GetAppliedIndex())
              .orTimeout(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .handle((response, _) -> isCaughtUp(response, requiredIndex))
              .thenCompose(isCaughtUp -> isCaughtUp ? promote(candidate) : resetStablePeriod());
    }
  }

  /** Returns a learner that is already in the Raft configuration, or 0 if there is none. */
  private long candidate() {
    List<Long> learners = node.members().view().learners();
    return membership.members().stream()
        .filter(Member::getIsLearner)
        .map(Member::getID)
        .filter(learners::contains)
        .findFirst()
        .orElse(0L);
  }

  private static boolean isCaughtUp(@Nullable ByteBuffer applied, long requiredIndex) {
    return applied != null && applied.getLong() >= requiredIndex;
  }

  private CompletableFuture<Void> resetStablePeriod() {
    sinceNanos = nanoTime.getAsLong();
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> promote(long candidate) {
    if (nanoTime.getAsLong() - sinceNanos < STABLE_PERIOD.toNanos()) {
      return CompletableFuture.completedFuture(null);
    }
    sinceNanos = nanoTime.getAsLong();
    Member subject = Member.newBuilder().setID(candidate).build();
    return membership
        .change(new ChangeMembers(ChangeMembers.Kind.PROMOTE, List.of(subject)))
        .thenAccept(outcome -> {
          String name = Long.toHexString(candidate);
          if (outcome instanceof Outcome.Refused refused) {
            LOG.warn(
                "learner promotion failed, will retry member={} reason={}",
                name,
                refused.error().message());
          } else {
            LOG.info("learner promoted automatically member={}", name);
          }
        });
  }
}
