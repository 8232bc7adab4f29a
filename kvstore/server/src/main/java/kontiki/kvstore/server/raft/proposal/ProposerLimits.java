package kontiki.kvstore.server.raft.proposal;

import java.time.Duration;

/**
 * The limits of a {@link Proposer}.
 *
 * @param maxPending the maximum number of queued requests; more are rejected
 * @param maxPendingBytes the maximum total size of queued requests
 * @param maxInFlight the maximum number of entries submitted but not yet applied
 * @param maxBatch the maximum number of requests in one entry
 * @param maxBatchBytes the maximum size of an entry, unless its first request is larger
 * @param eagerBatch the number of queued requests needed to send another entry while one is in
 *     flight
 * @param timeout the time after which a request fails with an unknown result
 * @param retryDelay the delay before looking for a leader again
 */
public record ProposerLimits(
    int maxPending,
    long maxPendingBytes,
    int maxInFlight,
    int maxBatch,
    int maxBatchBytes,
    int eagerBatch,
    Duration timeout,
    Duration retryDelay) {
  public static final ProposerLimits DEFAULT =
      new ProposerLimits(
          20_000, 32L << 20, 4, 512, 1 << 20, 64, Duration.ofSeconds(7), Duration.ofMillis(10));
}
