package kontiki.orchestrator.controllers;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Runs a batch of blocking API calls, one per object, sequentially or in parallel. */
@FunctionalInterface
public interface ControllerApiCallBatch {
  /** Runs the tasks and returns when all have finished. */
  void run(List<Runnable> tasks);

  /** Runs the tasks one at a time, in order. */
  ControllerApiCallBatch SEQUENTIAL = tasks -> tasks.forEach(Runnable::run);

  /** Runs up to {@code maxConcurrency} tasks at a time, across all callers. */
  static ControllerApiCallBatch bounded(int maxConcurrency) {
    Semaphore permits = new Semaphore(maxConcurrency);
    return tasks -> {
      if (tasks.size() < 2) {
        SEQUENTIAL.run(tasks);
        return;
      }
      List<Callable<Void>> guarded = new ArrayList<>();
      for (Runnable task : tasks) {
        guarded.add(() -> {
          permits.acquire();
          try {
            task.run();
          } finally {
            permits.release();
          }
          return null;
        });
      }
      await(guarded);
    };
  }

  private static void await(List<Callable<Void>> tasks) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> done : threads.invokeAll(tasks)) {
        if (done.state() == Future.State.FAILED) {
          throw new IllegalStateException(done.exceptionNow());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs the task for each object. */
  default <T> void forEach(List<T> objects, Consumer<T> task) {
    run(objects.stream().<Runnable>map(object -> () -> task.accept(object)).toList());
  }
}
