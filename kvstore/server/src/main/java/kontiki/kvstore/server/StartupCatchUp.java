package kontiki.kvstore.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import kontiki.kvstore.mvcc.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a restarted member to apply the writes it missed before it accepts clients. Otherwise
 * requests would block on the catch-up and often time out, although other members could serve them.
 * Not thread-safe.
 *
 * @param hasLeader whether the member knows a leader
 * @param barrier completes when every previously acknowledged write is applied locally
 */
record StartupCatchUp(BooleanSupplier hasLeader, Supplier<CompletableFuture<Outcome>> barrier) {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCatchUp.class);

  /** Clients are accepted anyway after this, so that a lagging member can report its status. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /**
   * Blocks until the member has caught up or a timeout expires.
   *
   * @param leaderTimeout how long to wait for a leader; without a leader no other member can serve
   *     either
   */
  void await(Duration leaderTimeout, Duration timeout) {
    long startNanos = System.nanoTime();
    try {
      if (!new Poller(leaderTimeout, POLL_INTERVAL).await(hasLeader::getAsBoolean)) {
        return;
      }
      boolean isBehind = true;
      while (isBehind) {
        long remainingNanos = timeout.toNanos() - (System.nanoTime() - startNanos);
        isBehind =
            barrier.get().get(remainingNanos, TimeUnit.NANOSECONDS) instanceof Outcome.Refused;
      }
    } catch (TimeoutException | ExecutionException failure) {
      LOG.warn("still behind the other members, serving clients anyway", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
