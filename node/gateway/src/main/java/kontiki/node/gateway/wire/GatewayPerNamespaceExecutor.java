package kontiki.node.gateway.wire;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs slow work off the event loops. A namespace has one thread and a bounded queue, so its work
 * never waits for that of another namespace. Thread-safe.
 */
final class GatewayPerNamespaceExecutor implements AutoCloseable {
  static final int MAX_QUEUED = 256;

  private final ExecutorService threads;
  private final Map<String, Deque<Runnable>> queues = new HashMap<>();

  GatewayPerNamespaceExecutor(String name) {
    // Hashing and DNS lookups would hold the carriers of virtual threads.
    threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name(name).factory());
  }

  /** The result fails with {@link RejectedExecutionException} if too much work is waiting. */
  <T> CompletableFuture<T> submit(String namespace, Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, task -> enqueue(namespace, task));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private synchronized void enqueue(String namespace, Runnable task) {
    Deque<Runnable> queue = queues.get(namespace);
    if (queue == null) {
      threads.execute(() -> drain(namespace, task));
      queues.put(namespace, new ArrayDeque<>());
    } else if (queue.size() < MAX_QUEUED) {
      queue.add(task);
    } else {
      throw new RejectedExecutionException("too many requests of the namespace are waiting");
    }
  }

  private void drain(String namespace, Runnable first) {
    for (Runnable task = first; task != null; task = next(namespace)) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable next(String namespace) {
    Runnable task = Objects.requireNonNull(queues.get(namespace)).poll();
    if (task == null) {
      queues.remove(namespace);
    }
    return task;
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
