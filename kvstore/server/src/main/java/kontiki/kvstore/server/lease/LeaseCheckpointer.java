package kontiki.kvstore.server.lease;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.LeaseCheckpoints;
import kontiki.kvstore.mvcc.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Writes the remaining TTLs of leases to the log in batches. Only one batch is in flight, so that
 * the checkpoints of a lease are applied in order. Thread-safe.
 */
final class LeaseCheckpointer {
  private static final int MAX_BATCH = 1_000;

  private record Batch(Map<Long, Long> remainingSeconds, CompletableFuture<Boolean> stored) {}

  private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
  private final Runnable wake;
  private @Nullable Batch inFlight;

  /**
   * @param wake causes a call of {@link #proposeNext}
   */
  LeaseCheckpointer(Runnable wake) {
    this.wake = wake;
  }

  /**
   * Queues a checkpoint. The future completes with whether it is known to be stored.
   *
   * @param remainingSeconds 0 removes the lease's checkpoint
   */
  synchronized CompletableFuture<Boolean> add(long lease, long remainingSeconds) {
    if (waiting.isEmpty() || waiting.getLast().remainingSeconds.size() >= MAX_BATCH) {
      waiting.add(new Batch(new HashMap<>(), new CompletableFuture<>()));
      wake.run();
    }
    waiting.getLast().remainingSeconds.put(lease, remainingSeconds);
    return waiting.getLast().stored;
  }

  /** Returns whether a checkpoint of the lease may still be applied. */
  synchronized boolean isPending(long lease) {
    return (inFlight != null && inFlight.remainingSeconds.containsKey(lease))
        || waiting.stream().anyMatch(batch -> batch.remainingSeconds.containsKey(lease));
  }

  /** Drops the queued checkpoints, because the leader's term is over. */
  synchronized void dropWaiting() {
    waiting.forEach(batch -> batch.stored.complete(false));
    waiting.clear();
  }

  /** Takes the next batch, and returns the task that proposes it, or null if none is due. */
  synchronized @Nullable Runnable proposeNext(
      Function<Command, CompletableFuture<Outcome>> proposer) {
    if (inFlight != null || waiting.isEmpty()) {
      return null;
    }
    Batch batch = waiting.remove();
    inFlight = batch;
    return () -> {
      var _ =
          proposer
              .apply(LeaseCheckpoints.command(batch.remainingSeconds))
              .whenComplete((outcome, _) -> finish(batch, outcome instanceof Outcome.Done));
    };
  }

  private void finish(Batch batch, boolean stored) {
    synchronized (this) {
      inFlight = null;
    }
    batch.stored.complete(stored);
    wake.run();
  }
}
