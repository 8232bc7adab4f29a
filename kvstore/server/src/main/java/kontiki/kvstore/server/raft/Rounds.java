package kontiki.kvstore.server.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one run of an operation. A caller that arrives during a round waits
 * for the next one, which starts as soon as the current one completes. A result therefore always
 * comes from a round that started after the call. Thread-safe.
 */
final class Rounds<T> {
  private final Supplier<CompletableFuture<T>> round;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable CompletableFuture<T> gathering;
  private boolean running;

  /**
   * @param round starts a round; its future must always complete in bounded time
   */
  Rounds(Supplier<CompletableFuture<T>> round) {
    this.round = round;
  }

  /** Returns the result of the first round that starts after this call. */
  CompletableFuture<T> join() {
    CompletableFuture<T> mine;
    lock.lock();
    try {
      if (gathering == null) {
        gathering = new CompletableFuture<>();
      }
      mine = gathering;
      if (running) {
        return mine;
      }
      running = true;
      gathering = null;
    } finally {
      lock.unlock();
    }
    run(mine);
    return mine;
  }

  private void run(CompletableFuture<T> first) {
    CompletableFuture<T> waiting = first;
    while (waiting != null) {
      CompletableFuture<T> result = round.get();
      CompletableFuture<T> batch = waiting;
      if (!result.isDone()) {
        var unused =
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
      var unused = result.whenComplete((value, failure) -> complete(batch, value, failure));
    }
  }

  private @Nullable CompletableFuture<T> next() {
    lock.lock();
    try {
      CompletableFuture<T> next = gathering;
      gathering = null;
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
