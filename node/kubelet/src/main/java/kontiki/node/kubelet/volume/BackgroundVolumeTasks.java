package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Runs volume operations that can outlast a request, such as copies, each on its own thread. The
 * caller polls until it gets the result. Thread-safe.
 */
final class BackgroundVolumeTasks {
  private static final int MAX_RUNNING = 2;

  /** Lets a small copy finish within the first request. */
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(2);

  private final Map<String, Task> tasks = new ConcurrentHashMap<>();

  private record Task(FutureTask<Path> result, Thread thread) {}

  /**
   * Starts the task, unless it is already running or too many others are, and waits briefly.
   *
   * @return whether the task has completed
   * @throws IOException if the task failed; the next call restarts it
   */
  boolean startOrPoll(String name, Callable<Path> work) throws IOException, InterruptedException {
    Task task = startIfAbsent(name, work);
    if (task == null || !task.thread.join(WAIT_TIMEOUT)) {
      return false;
    }
    tasks.remove(name, task);
    if (task.result.state() == Future.State.FAILED) {
      Throwable cause = task.result.exceptionNow();
      // Users read the message in an event. That of a subclass is often only a path.
      boolean isSentence = cause.getClass() == IOException.class;
      throw new IOException(isSentence ? cause.getMessage() : cause.toString(), cause);
    }
    return true;
  }

  private synchronized @Nullable Task startIfAbsent(String name, Callable<Path> work) {
    if (!tasks.containsKey(name)
        && tasks.values().stream().filter(each -> each.thread.isAlive()).count() < MAX_RUNNING) {
      FutureTask<Path> result = new FutureTask<>(work);
      // A virtual thread would block its carrier thread while the kernel copies.
      tasks.put(
          name, new Task(result, Thread.ofPlatform().daemon().name("copy-" + name).start(result)));
    }
    return tasks.get(name);
  }

  /** Cancels the task, if any. The task writes nothing after this returns. */
  void cancel(String name) throws InterruptedIOException {
    Task task = tasks.get(name);
    if (task == null) {
      return;
    }
    task.thread.interrupt();
    try {
      task.thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while cancelling the copy " + name);
    }
    tasks.remove(name, task);
  }
}
