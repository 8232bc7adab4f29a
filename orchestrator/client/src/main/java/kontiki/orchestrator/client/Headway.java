package kontiki.orchestrator.client;

import org.jspecify.annotations.Nullable;

/**
 * When a piece of work has last got an answer of the API server, on its own thread or on one that
 * it has started: that tells work which takes long from work which hangs. Any thread may look.
 */
final class Headway implements AutoCloseable {
  private static final InheritableThreadLocal<@Nullable Headway> CURRENT =
      new InheritableThreadLocal<>();

  private volatile long lastNanos = System.nanoTime();

  private Headway() {}

  /** Of what this thread does from now on, until it closes it. */
  static Headway begin() {
    Headway headway = new Headway();
    CURRENT.set(headway);
    return headway;
  }

  /** Says that this thread has got an answer. */
  static void answered() {
    Headway headway = CURRENT.get();
    if (headway != null) {
      headway.lastNanos = System.nanoTime();
    }
  }

  /** By {@link System#nanoTime}; the begin, where there was no answer. */
  long lastNanos() {
    return lastNanos;
  }

  @Override
  public void close() {
    CURRENT.remove();
  }
}
