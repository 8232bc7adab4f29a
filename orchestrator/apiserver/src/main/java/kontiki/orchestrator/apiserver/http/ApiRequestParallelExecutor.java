package kontiki.orchestrator.apiserver.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kontiki.orchestrator.apiserver.audit.AuditContext;
import kontiki.orchestrator.apiserver.storage.CurrentRequestId;

/**
 * Runs a task on many objects in parallel for one request. Each task waits for a disk sync in the
 * datastore, and concurrent writes can share one. Short lists are processed sequentially, in order.
 * The worker threads inherit the request's ID and audit record, and do not outlive the request.
 */
final class ApiRequestParallelExecutor {
  private static final int THREADS = 16;
  private static final int SEQUENTIAL_LIMIT = 32;

  private ApiRequestParallelExecutor() {}

  /**
   * Starts the tasks in list order, and starts no more after a failure.
   *
   * @throws RuntimeException the first failure
   */
  static <T> void forEach(List<T> objects, Consumer<T> task) throws InterruptedException {
    if (objects.size() <= SEQUENTIAL_LIMIT) {
      objects.forEach(task);
      return;
    }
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
      threads.add(Thread.ofVirtual().name("side-by-side").start(() -> context.run(work)));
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
