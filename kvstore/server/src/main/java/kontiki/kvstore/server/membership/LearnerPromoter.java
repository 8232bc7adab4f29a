package kontiki.kvstore.server.membership;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
 * Automatically promotes learners that have caught up, while this member is the leader. At each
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

  /** When each learner last lagged. */
  private final Map<Long, Long> laggedNanos = new ConcurrentHashMap<>();

  private long committed;

  public LearnerPromoter(RaftNode node, MembershipReconciler membership, LongSupplier nanoTime) {
    this.node = node;
    this.membership = membership;
    this.nanoTime = nanoTime;
  }

  public void tick() {
    if (!pendingProbe.isDone()) {
      return;
    }
    List<Long> candidates = node.role().isLeader() ? candidates() : List.of();
    long requiredIndex = committed;
    committed = node.commitIndex();
    laggedNanos.keySet().retainAll(candidates);
    pendingProbe =
        CompletableFuture.allOf(
            candidates.stream()
                .map(candidate -> probe(candidate, requiredIndex))
                .toArray(CompletableFuture[]::new));
  }

  /** Returns the learners that are already in the Raft configuration. */
  private List<Long> candidates() {
    List<Long> learners = node.members().view().learners();
    return membership.members().stream()
        .filter(Member::getIsLearner)
        .map(Member::getID)
        .filter(learners::contains)
        .toList();
  }

  private CompletableFuture<Void> probe(long candidate, long requiredIndex) {
    long sinceNanos = laggedNanos.computeIfAbsent(candidate, _ -> nanoTime.getAsLong());
    return node.request(candidate, new PeerMessage.GetAppliedIndex())
        .orTimeout(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((response, _) -> isCaughtUp(response, requiredIndex))
        .thenCompose(isCaughtUp -> {
          long now = nanoTime.getAsLong();
          boolean isStable = isCaughtUp && now - sinceNanos >= STABLE_PERIOD.toNanos();
          if (!isCaughtUp || isStable) {
            laggedNanos.put(candidate, now);
          }
          return isStable ? promote(candidate) : CompletableFuture.completedFuture(null);
        });
  }

  private static boolean isCaughtUp(@Nullable ByteBuffer applied, long requiredIndex) {
    return applied != null && applied.getLong() >= requiredIndex;
  }

  private CompletableFuture<Void> promote(long candidate) {
    Member subject = Member.newBuilder().setID(candidate).build();
    return membership
        .changes()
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
