package kontiki.kvstore.server.raft.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Checks that this member can reach a member that reaches it. Each member opens its own
 * connections, so a leader's heartbeats can arrive while no request gets through to it.
 * Thread-safe, and never blocks.
 */
public final class CallbackProber {
  private final LongFunction<CompletableFuture<?>> request;
  private final LongSupplier nanoTime;
  private final Duration timeout;
  private final Map<Long, Failing> failing = new HashMap<>();

  /** The times of the first and the last request since a member last responded. */
  private record Failing(long firstNanos, long lastNanos) {}

  /**
   * @param request sends any request to a member; the future fails if there is no response
   */
  public CallbackProber(
      LongFunction<CompletableFuture<?>> request, LongSupplier nanoTime, Duration timeout) {
    this.request = request;
    this.nanoTime = nanoTime;
    this.timeout = timeout;
  }

  /** Sends a request, and returns whether none has had a response for the timeout. */
  public boolean isUnreachable(long member) {
    long now = nanoTime.getAsLong();
    long firstNanos;
    synchronized (this) {
      // A failure that was not confirmed for a while says nothing about the present.
      failing.values().removeIf(old -> now - old.lastNanos > 2 * timeout.toNanos());
      firstNanos = failing.getOrDefault(member, new Failing(now, now)).firstNanos;
      failing.put(member, new Failing(firstNanos, now));
    }
    var _ = request.apply(member).thenRun(() -> onResponse(member));
    return now - firstNanos >= timeout.toNanos();
  }

  private synchronized void onResponse(long member) {
    failing.remove(member);
  }
}
