package kontiki.orchestrator.client;

import org.jspecify.annotations.Nullable;

/**
 * Tracks when a task last got a response from the API server, on its own thread or on one that it
 * started. This distinguishes slow work from hung work. May be read from any thread.
 */
final class Headway implements AutoCloseable {
  private static final InheritableThreadLocal<@Nullable Headway> CURRENT =
      new InheritableThreadLocal<>();

  private volatile long lastNanos = System.nanoTime();

  private Headway() {}

  /** Starts tracking the current thread until the tracker is closed. */
  static Headway begin() {
    Headway headway = new Headway();
    CURRENT.set(headway);
    return headway;
  }

  /** Records that the current thread got a response. */
  static void answered() {
    Headway headway = CURRENT.get();
    if (headway != null) {
      headway.lastNanos = System.nanoTime();
    }
  }

  /**
   * Returns the {@link System#nanoTime} of the last response, or of the start if there was none.
   */
  long lastNanos() {
    return lastNanos;
  }

  @Override
  public void close() {
    CURRENT.remove();
  }
}
