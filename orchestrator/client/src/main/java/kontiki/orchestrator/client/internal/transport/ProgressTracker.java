package kontiki.orchestrator.client.internal.transport;

import org.jspecify.annotations.Nullable;

/**
 * Tracks when a task last got a response from the API server, on its own thread or on one that it
 * started. This distinguishes slow work from hung work. May be read from any thread.
 */
public final class ProgressTracker implements AutoCloseable {
  private static final InheritableThreadLocal<@Nullable ProgressTracker> CURRENT =
      new InheritableThreadLocal<>();

  private volatile long lastProgressNanos = System.nanoTime();

  private ProgressTracker() {}

  /** Starts tracking the current thread until the tracker is closed. */
  public static ProgressTracker begin() {
    ProgressTracker tracker = new ProgressTracker();
    CURRENT.set(tracker);
    return tracker;
  }

  /** Records that the current thread got a response. */
  public static void recordResponse() {
    ProgressTracker tracker = CURRENT.get();
    if (tracker != null) {
      tracker.lastProgressNanos = System.nanoTime();
    }
  }

  /** Returns the {@link System#nanoTime} of the last response, or else of the start. */
  public long lastProgressNanos() {
    return lastProgressNanos;
  }

  @Override
  public void close() {
    CURRENT.remove();
  }
}
