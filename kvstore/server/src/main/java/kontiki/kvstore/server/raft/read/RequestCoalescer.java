package kontiki.kvstore.server.raft.read;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one run of an operation. A caller that arrives during a round waits
 * for the next one, which starts as soon as the current one completes. A result therefore always
 * comes from a round that started after the call. Thread-safe.
 */
final class RequestCoalescer<T> {
  private final Supplier<CompletableFuture<T>> round;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable CompletableFuture<T> nextRound;
  private boolean running;

  /**
   * @param round starts a round; its future must always complete in bounded time
   */
  RequestCoalescer(Supplier<CompletableFuture<T>> round) {
    this.round = round;
  }

  /** Returns the result of the first round that starts after this call. */
  CompletableFuture<T> join() {
    CompletableFuture<T> joined;
    lock.lock();
    try {
      if (nextRound == null) {
        nextRound = new CompletableFuture<>();
      }
      joined = nextRound;
      if (running) {
        return joined;
      }
      running = true;
      nextRound = null;
    } finally {
      lock.unlock();
    }
    run(joined);
    return joined;
  }

  private void run(CompletableFuture<T> first) {
    CompletableFuture<T> waiting = first;
    while (waiting != null) {
      CompletableFuture<T> result = round.get();
      CompletableFuture<T> batch = waiting;
      if (!result.isDone()) {
        var _ =
            result.whenComplete((value, failure) -> {
              CompletableFuture<T> next = next();
              complete(batch, value, failure);
              if (next != null) {
                run(next);
              }
            });
        return;
      }
      waiting = next();
      var _ = result.whenComplete((value, failure) -> complete(batch, value, failure));
    }
  }

  private @Nullable CompletableFuture<T> next() {
    lock.lock();
    try {
      CompletableFuture<T> next = nextRound;
      nextRound = null;
      running = next != null;
      return next;
    } finally {
      lock.unlock();
    }
  }

  private static <T> void complete(
      CompletableFuture<T> batch, T value, @Nullable Throwable failure) {
    if (failure == null) {
      batch.complete(value);
    } else {
      batch.completeExceptionally(failure);
    }
  }
}
