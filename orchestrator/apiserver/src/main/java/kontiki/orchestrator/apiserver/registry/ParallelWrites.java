package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kontiki.orchestrator.apiserver.audit.AuditContext;
import kontiki.orchestrator.apiserver.storage.CurrentRequestId;

/**
 * Runs a task on many objects in parallel. Each task waits for a disk sync in the datastore, and
 * concurrent writes can share one. The worker threads inherit the request's ID and audit record,
 * and do not outlive the request.
 */
public final class ParallelWrites {
  private static final int THREADS = 64;
  private static final int SEQUENTIAL_LIMIT = 32;

  private ParallelWrites() {}

  /** Like {@link #runAll}, but processes a short list sequentially. */
  public static <T> void forEach(List<T> objects, Consumer<T> task) throws InterruptedException {
    if (objects.size() <= SEQUENTIAL_LIMIT) {
      objects.forEach(task);
    } else {
      runAll(objects, task);
    }
  }

  /**
   * Starts the tasks in list order, and starts no more after a failure.
   *
   * @throws RuntimeException the first failure
   */
  public static <T> void runAll(List<T> objects, Consumer<T> task) throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    AtomicReference<RuntimeException> failed = new AtomicReference<>();
    Runnable work =
        () -> {
          for (int i = next.getAndIncrement();
              i < objects.size() && failed.get() == null;
              i = next.getAndIncrement()) {
            try {
              task.accept(objects.get(i));
            } catch (RuntimeException e) {
              failed.compareAndSet(null, e);
            }
          }
        };
    ScopedValue.Carrier scope =
        ScopedValue.where(CurrentRequestId.REQUEST_ID, CurrentRequestId.REQUEST_ID.orElse(""));
    ScopedValue.Carrier context =
        AuditContext.CURRENT.isBound()
            ? scope.where(AuditContext.CURRENT, AuditContext.CURRENT.get())
            : scope;
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(THREADS, objects.size()); i++) {
      threads.add(Thread.ofVirtual().name("parallel-write").start(() -> context.run(work)));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } finally {
      // Stop the workers if the request was cancelled.
      threads.forEach(Thread::interrupt);
    }
    RuntimeException first = failed.get();
    if (first != null) {
      throw first;
    }
  }
}
