package kontiki.kvstore.server.raft;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Polls the other members to find out whether a majority agrees with this one. */
final class QuorumPoll {
  private QuorumPoll() {}

  /**
   * Completes with true once a majority, including this member, has agreed, or with false once all
   * have responded without a majority. A failed request counts as a no.
   *
   * @param others the other voting members
   */
  static CompletableFuture<Boolean> agrees(
      Collection<Long> others, Function<Long, CompletableFuture<Boolean>> request) {
    if (others.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    AtomicInteger missing = new AtomicInteger((others.size() + 1) / 2);
    AtomicInteger pending = new AtomicInteger(others.size());
    for (long member : others) {
      var _ =
          request
              .apply(member)
              .whenComplete((yes, failure) -> {
                if (failure == null && yes && missing.decrementAndGet() == 0) {
                  result.complete(true);
                }
                if (pending.decrementAndGet() == 0) {
                  result.complete(false);
                }
              });
    }
    return result;
  }
}
