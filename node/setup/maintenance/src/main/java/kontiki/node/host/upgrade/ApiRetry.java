package kontiki.node.host.upgrade;

import java.time.Duration;
import java.util.function.Supplier;
import kontiki.orchestrator.client.ApiException;

/** Repeats idempotent requests while the API server restarts. Stateless. */
final class ApiRetry {
  /** Longer than the time that an upgrade gives a control plane to restart. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Duration DELAY = Duration.ofSeconds(1);

  private ApiRetry() {}

  /** Returns the result of the requests. Throws their last exception after the timeout. */
  static <T> T call(Supplier<T> requests) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return requests.get();
      } catch (ApiException failed) {
        if (!(failed.isRetriable() || failed.isConflict()) || System.nanoTime() > deadline) {
          throw failed;
        }
      }
      Thread.sleep(DELAY);
    }
  }
}
