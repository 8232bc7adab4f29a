package kontiki.orchestrator.apiserver.http;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.status.Failures;

/**
 * Holds requests after startup until the caches have synced. Without roles, service accounts,
 * policies, webhooks, quotas and CRDs, RBAC would deny valid requests, admission would skip
 * policies, and reads would return 404. Thread-safe.
 */
public final class Opening {
  /** The maximum number of waiting requests. Further ones get 429. */
  static final int WAITING_LIMIT = 2_000;

  /** Health, version and metrics paths, which do not depend on the caches. */
  private static final Pattern OF_ITSELF =
      Pattern.compile("/(livez|readyz|healthz|version|metrics)(/.*)?");

  private final CountDownLatch known;
  private final Duration patience;
  private final Semaphore places = new Semaphore(WAITING_LIMIT);

  /**
   * @param known opens when the caches have synced and custom resources are served
   * @param requestTimeout a request waits for up to a quarter of this, as in flow control
   */
  public Opening(CountDownLatch known, Duration requestTimeout) {
    this.known = known;
    this.patience = requestTimeout.dividedBy(4);
  }

  void await(String path) throws InterruptedException {
    if (known.getCount() > 0 && !OF_ITSELF.matcher(path).matches() && !opensInTime()) {
      throw Failures.tooManyRequests(
          "the API server has not synced its caches yet: see /readyz?verbose for details", 1);
    }
  }

  private boolean opensInTime() throws InterruptedException {
    if (!places.tryAcquire()) {
      return false;
    }
    try {
      return known.await(patience.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      places.release();
    }
  }
}
