package kontiki.node.setup.maintenance.upgrade;

import java.time.Duration;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import kontiki.orchestrator.client.ApiException;

/** Repeats idempotent requests while the API server restarts. Stateless. */
final class ApiRetry {
  /** Longer than the time that an upgrade gives a control plane to restart. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Duration DELAY = Duration.ofSeconds(1);

  private ApiRetry() {}

  /** Returns the result of the requests. Throws their last exception after the timeout. */
  static <T> T call(Supplier<T> requests) throws InterruptedException {
    Poller poller = new Poller(TIMEOUT, DELAY);
    while (true) {
      try {
        return requests.get();
      } catch (ApiException failed) {
        if (!(failed.isRetriable() || failed.isConflict()) || !poller.pause()) {
          throw failed;
        }
      }
    }
  }
}
