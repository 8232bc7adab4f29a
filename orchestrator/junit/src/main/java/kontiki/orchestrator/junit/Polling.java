package kontiki.orchestrator.junit;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for a condition in the cluster. */
final class Polling {
  /** Generous, because a cluster is slow on a busy host. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final Duration INTERVAL = Duration.ofMillis(20);

  private Polling() {}

  /** Returns false if the condition is not met within the timeout. */
  static boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      Thread.sleep(INTERVAL);
    }
    return true;
  }
}
