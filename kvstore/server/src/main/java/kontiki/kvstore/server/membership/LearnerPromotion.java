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
 * {@link #STEADY}. The promotion passes the same checks as a manual one. One thread calls {@link
 * #tick} periodically.
 */
public final class LearnerPromotion {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerPromotion.class);

  static final Duration STEADY = Duration.ofSeconds(5);

  /** A learner that does not respond within this time counts as lagging. */
  private static final Duration ANSWER = Duration.ofSeconds(1);

  private final RaftNode node;
  private final Membership membership;
  private final LongSupplier nanoTime;
  private CompletableFuture<Void> asking = CompletableFuture.completedFuture(null);

  // Needs no lock: each probe completes before the next one starts.
  private long learner;
  private long committed;
  private long sinceNanos;

  public LearnerPromotion(RaftNode node, Membership membership, LongSupplier nanoTime) {
    this.node = node;
    this.membership = membership;
    this.nanoTime = nanoTime;
  }

  public void tick() {
    if (!asking.isDone()) {
      return;
    }
    long candidate = node.role().leads() ? candidate() : 0;
    long due = committed;
    committed = node.commitIndex();
    if (candidate != learner) {
      learner = candidate;
      sinceNanos = nanoTime.getAsLong();
    } else if (candidate != 0) {
      asking =
          node.ask(candidate, new PeerMessage.Applied())
              .orTimeout(ANSWER.toMillis(), TimeUnit.MILLISECONDS)
              .handle((answer, _) -> keepsUp(answer, due))
              .thenCompose(keepsUp -> keepsUp ? promote(candidate) : again());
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

  private static boolean keepsUp(@Nullable ByteBuffer applied, long due) {
    return applied != null && applied.getLong() >= due;
  }

  private CompletableFuture<Void> again() {
    sinceNanos = nanoTime.getAsLong();
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> promote(long candidate) {
    if (nanoTime.getAsLong() - sinceNanos < STEADY.toNanos()) {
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
