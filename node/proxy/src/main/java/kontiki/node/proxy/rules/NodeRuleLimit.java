package kontiki.node.proxy.rules;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import kontiki.base.limits.FairShare;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.MonotonicClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total size of a node's rules, at the expense of the largest namespaces. If loading the
 * rules times out, the limit drops to half of their size, and then doubles periodically. Not
 * thread-safe.
 */
public final class NodeRuleLimit {
  /** A timeout with rules below this fraction of the maximum is not caused by their size. */
  private static final int MIN_FRACTION = 16;

  private static final Duration RAISE_INTERVAL = Duration.ofMinutes(10);
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuleLimit.class);

  /** Plans rules within the limit and loads them. */
  public interface Load<T> {
    T run() throws IOException;
  }

  private final long max;
  private final InstantSource clock;
  private long limit;
  private long planned;
  private Instant changedAt = Instant.MIN;

  public NodeRuleLimit(long max, InstantSource clock) {
    this.max = max;
    this.clock = MonotonicClock.of(clock);
    this.limit = max;
  }

  public long value() {
    return limit;
  }

  /**
   * Returns the size limit per namespace, or {@link Long#MAX_VALUE} if all fit.
   *
   * @param total less than the sum of the sizes if namespaces share rules
   */
  public long share(long total, Collection<Long> sizes) {
    planned = Math.min(total, limit);
    return total <= limit ? Long.MAX_VALUE : FairShare.limit(sizes, limit);
  }

  /** Loads the rules. Retries only once after a timeout, because loading blocks other work. */
  public <T> T load(Load<T> load) throws IOException {
    if (limit < max && !clock.instant().isBefore(changedAt.plus(RAISE_INTERVAL))) {
      setLimit(Math.min(max, 2 * limit));
    }
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        return load.run();
      } catch (CommandRunner.TimedOutException e) {
        if (planned <= max / MIN_FRACTION) {
          throw e;
        }
        setLimit(Math.max(max / MIN_FRACTION, planned / 2));
        LOG.warn("loading rules timed out, limiting the largest namespaces: limit={}", limit);
        if (isRetry) {
          throw e;
        }
      }
    }
  }

  private void setLimit(long next) {
    limit = next;
    changedAt = clock.instant();
  }
}
