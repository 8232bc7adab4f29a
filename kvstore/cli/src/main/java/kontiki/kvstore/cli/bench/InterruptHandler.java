package kontiki.kvstore.cli.bench;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops the benchmark on Ctrl-C. The process waits for a bounded time while the benchmark cleans up
 * and prints its report, and then exits with code 130. Thread-safe.
 */
final class InterruptHandler implements AutoCloseable {
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = Thread.ofPlatform().name("bench-interrupt").unstarted(this::onSignal);
  private volatile boolean requested;

  /** Installs a shutdown hook that delays the exit until {@link #close} is called. */
  static InterruptHandler install() {
    var interrupt = new InterruptHandler();
    Runtime.getRuntime().addShutdownHook(interrupt.hook);
    return interrupt;
  }

  /** Requests a stop, as the signal does. */
  void request() {
    requested = true;
  }

  boolean isRequested() {
    return requested;
  }

  private void onSignal() {
    request();
    try {
      boolean finished = closed.await(CLEANUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (!finished) {
        System.err.println(
            "error: the benchmark did not stop in time; keys may remain under its prefix");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    if (!requested) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The JVM is already shutting down.
        return;
      }
    }
  }
}
