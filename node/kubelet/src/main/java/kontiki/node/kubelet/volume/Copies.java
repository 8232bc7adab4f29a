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
final class Copies {
  private static final int MAX_RUNNING = 2;

  /** Lets a small copy finish within the first request. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Map<String, Copy> all = new ConcurrentHashMap<>();

  private record Copy(FutureTask<Path> outcome, Thread thread) {}

  /**
   * Starts the task, unless it is already running or too many others are, and waits briefly.
   *
   * @return whether the task has completed
   * @throws IOException if the task failed; the next call restarts it
   */
  boolean advance(String name, Callable<Path> work) throws IOException, InterruptedException {
    Copy copy = begin(name, work);
    if (copy == null || !copy.thread.join(PATIENCE)) {
      return false;
    }
    all.remove(name, copy);
    if (copy.outcome.state() == Future.State.FAILED) {
      throw new IOException(copy.outcome.exceptionNow());
    }
    return true;
  }

  private synchronized @Nullable Copy begin(String name, Callable<Path> work) {
    if (!all.containsKey(name)
        && all.values().stream().filter(each -> each.thread.isAlive()).count() < MAX_RUNNING) {
      FutureTask<Path> outcome = new FutureTask<>(work);
      // A virtual thread would block its carrier thread while the kernel copies.
      all.put(
          name,
          new Copy(outcome, Thread.ofPlatform().daemon().name("copy-" + name).start(outcome)));
    }
    return all.get(name);
  }

  /** Cancels the task, if any. The task writes nothing after this returns. */
  void cancel(String name) throws InterruptedIOException {
    Copy copy = all.get(name);
    if (copy == null) {
      return;
    }
    copy.thread.interrupt();
    try {
      copy.thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while cancelling the copy " + name);
    }
    all.remove(name, copy);
  }
}
