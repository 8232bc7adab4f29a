package kontiki.kvstore.server.raft.proposal;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import kontiki.kvstore.server.raft.PeerClient;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Forwards entries to the leader and retries if there is no response. {@link ProposalDeduplicator}
 * on the leader discards duplicates. Thread-safe.
 */
public final class ProposalForwarder {
  /** Sends a request to the leader. The future fails if there is no response. */
  @FunctionalInterface
  public interface LeaderClient {
    CompletableFuture<ByteBuffer> request(long member, PeerMessage message);
  }

  private final LeaderClient link;
  private final Supplier<RaftStatus> role;
  private final Duration timeout;
  private final TaskScheduler scheduler;
  private final Executor retryExecutor;

  public ProposalForwarder(
      LeaderClient link,
      Supplier<RaftStatus> role,
      Duration retryDelay,
      Duration timeout,
      TaskScheduler scheduler) {
    this.scheduler = scheduler;
    this.link = link;
    this.role = role;
    this.timeout = timeout;
    this.retryExecutor = scheduler.delayedExecutor(retryDelay);
  }

  /** Forwards the entry and returns the result. The future never completes exceptionally. */
  public CompletableFuture<ProposalResult> forward(byte[] entry, RaftStatus to) {
    return forward(
        entry, to, scheduler.nanoTime() + timeout.toNanos(), ProposalResult.NOT_PROPOSED);
  }

  private record Attempt(ProposalResult result, boolean retry) {}

  /**
   * @param previousResult what is known from earlier attempts
   */
  private CompletableFuture<ProposalResult> forward(
      byte[] entry, RaftStatus to, long deadlineNanos, ProposalResult previousResult) {
    return link.request(to.leader(), new PeerMessage.Forward(to.term(), ByteBuffer.wrap(entry)))
        .handle((response, failure) -> {
          if (failure == null) {
            return new Attempt(ProposalResult.of(response.get()), false);
          }
          RaftStatus now = role.get();
          boolean sameLeader = now.term() == to.term() && now.leader() == to.leader();
          return new Attempt(
              PeerClient.neverSent(failure) ? previousResult : ProposalResult.UNKNOWN,
              sameLeader && scheduler.nanoTime() - deadlineNanos < 0);
        })
        .thenCompose(attempt ->
            attempt.retry
                ? CompletableFuture.runAsync(() -> {}, retryExecutor)
                    .thenCompose(_ -> forward(entry, to, deadlineNanos, attempt.result))
                : CompletableFuture.completedFuture(attempt.result));
  }
}
