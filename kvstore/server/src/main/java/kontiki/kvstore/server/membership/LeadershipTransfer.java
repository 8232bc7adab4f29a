package kontiki.kvstore.server.membership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import kontiki.kvstore.server.raft.MemberProgress;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the leadership over before a member stops or is removed. Writes pause during a transfer, so
 * it goes to a voter that has just shown that it responds and is up to date. An open connection is
 * not enough: the member may be frozen, partitioned or far behind.
 */
final class LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  /** How long to wait for an up-to-date voter, before settling for the best one known. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(200);

  /** Leaves a stopping member time to exit within 1.5 s, as etcd does. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofMillis(700);

  /** A voter that has applied all but this many committed entries counts as up to date. */
  private static final long MAX_LAG = 100;

  private LeadershipTransfer() {}

  /**
   * Blocks, and returns whether another member is the leader now.
   *
   * @param candidates the voters that may take over, best first
   */
  static boolean run(RaftNode node, List<Long> candidates) {
    if (candidates.isEmpty()) {
      return false;
    }
    long successor =
        choose(
            candidates,
            node.commitIndex(),
            id ->
                node.request(id, new PeerMessage.GetAppliedIndex())
                    .thenApply(MemberProgress::decode));
    try {
      node.members()
          .transferLeadership(successor, TRANSFER_TIMEOUT)
          .orTimeout(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      LOG.info("leadership transferred to={}", Long.toHexString(successor));
      return true;
    } catch (CompletionException e) {
      LOG.warn(
          "leadership transfer failed to={} reason={}",
          Long.toHexString(successor),
          String.valueOf(e.getCause()));
      return false;
    }
  }

  /** Prefers a healthy voter that is up to date, and among those a warm one. Blocks briefly. */
  static long choose(
      List<Long> candidates,
      long commitIndex,
      LongFunction<CompletableFuture<MemberProgress>> progress) {
    CompletableFuture<Long> warm = new CompletableFuture<>();
    CompletableFuture<Long> cold = new CompletableFuture<>();
    CompletableFuture<?>[] responses =
        candidates.stream()
            .map(candidate ->
                progress
                    .apply(candidate)
                    .thenAccept(member -> {
                      if (!member.isUnfit() && member.appliedIndex() >= commitIndex - MAX_LAG) {
                        (member.isCold() ? cold : warm).complete(candidate);
                      }
                    }))
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(responses)
            .orTimeout(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((_, _) -> warm.complete(cold.getNow(candidates.getFirst())));
    return warm.join();
  }
}
