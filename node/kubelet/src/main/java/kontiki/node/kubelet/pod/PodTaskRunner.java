package kontiki.node.kubelet.pod;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Runs slow operations for one pod, such as hooks and stops, on separate threads, so that the pod
 * worker can keep reporting status. Used only by the pod worker thread.
 */
final class PodTaskRunner<K> implements AutoCloseable {
  private final Runnable wake;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<K, Future<?>> tasks = new LinkedHashMap<>();

  /**
   * Creates a runner.
   *
   * @param wake called when a task has finished
   */
  PodTaskRunner(Runnable wake) {
    this.wake = wake;
  }

  void start(K key, Runnable work) {
    FutureTask<?> task =
        new FutureTask<>(work, null) {
          @Override
          protected void done() {
            wake.run();
          }
        };
    tasks.put(key, task);
    threads.execute(task);
  }

  /** Returns the keys of the tasks that were started and not yet removed or cancelled. */
  Set<K> pending() {
    return Set.copyOf(tasks.keySet());
  }

  /** Removes finished tasks. Call it before reading the runtime state, to see their effects. */
  Map<K, Future<?>> removeFinished() {
    Map<K, Future<?>> finished = new LinkedHashMap<>(tasks);
    finished.values().removeIf(task -> !task.isDone());
    tasks.keySet().removeAll(finished.keySet());
    return finished;
  }

  void cancel() {
    tasks.values().forEach(task -> task.cancel(true));
    tasks.clear();
  }

  static void throwIfFailed(Future<?> task) {
    if (task.state() == Future.State.FAILED) {
      throw task.exceptionNow() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(task.exceptionNow());
    }
  }

  /** Cancels all tasks and waits until they no longer call the container runtime. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
