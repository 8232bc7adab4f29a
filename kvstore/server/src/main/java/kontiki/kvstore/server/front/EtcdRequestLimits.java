package kontiki.kvstore.server.front;

import java.time.Duration;

/**
 * Limits on client requests.
 *
 * @param maxRequestBytes maximum size of a request
 * @param maxTxnOps maximum operations in each list of a transaction
 * @param minLeaseTtlSeconds shorter lease TTLs are raised to this
 * @param noLeaderTimeout time without a leader after which streams that require one are closed
 * @param maxRangeBytes maximum memory for one range response
 */
public record EtcdRequestLimits(
    int maxRequestBytes,
    int maxTxnOps,
    long minLeaseTtlSeconds,
    Duration noLeaderTimeout,
    long maxRangeBytes) {
  /** etcd's maximum lease TTL. */
  static final long MAX_LEASE_TTL_SECONDS = 9_000_000_000L;
}
