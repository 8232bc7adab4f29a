package kontiki.kvstore.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
record CatchUp(BooleanSupplier hasLeader, Supplier<CompletableFuture<Outcome>> barrier) {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  /**
   * After this timeout clients are accepted anyway, so that a lagging member can report its status.
   */
  static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final long LOOK_MILLIS = 10;

  /**
   * Blocks until the member has caught up or a timeout expires.
   *
   * @param leaderless how long to wait for a leader; without a leader no other member can serve
   *     either
   */
  void await(Duration leaderless, Duration patience) {
    long began = System.nanoTime();
    try {
      while (!hasLeader.getAsBoolean()) {
        if (System.nanoTime() - began > leaderless.toNanos()) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      }
      boolean isBehind = true;
      while (isBehind) {
        long left = patience.toNanos() - (System.nanoTime() - began);
        isBehind = barrier.get().get(left, TimeUnit.NANOSECONDS) instanceof Outcome.Refused;
      }
    } catch (TimeoutException | ExecutionException behind) {
      LOG.warn("still behind the other members, serving clients anyway", behind);
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
