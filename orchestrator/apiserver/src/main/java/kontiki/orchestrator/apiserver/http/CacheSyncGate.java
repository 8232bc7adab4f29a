package kontiki.orchestrator.apiserver.http;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Holds requests after startup until the caches have synced. Without roles, service accounts,
 * policies, webhooks, quotas and CRDs, RBAC would deny valid requests, admission would skip
 * policies, and reads would return 404. Thread-safe.
 */
public final class CacheSyncGate {
  /** The maximum number of waiting requests. Further ones get 429. */
  static final int WAITING_LIMIT = 2_000;

  /**
   * Health, version and metrics paths, which do not depend on the caches. The list of metrics
   * targets does: an incomplete one would make Prometheus drop targets.
   */
  private static final Pattern EXEMPT_PATHS =
      Pattern.compile("(?!/metrics/targets$)/(livez|readyz|healthz|version|metrics)(/.*)?");

  private final CountDownLatch synced;
  private final Duration timeout;
  private final Semaphore waitSlots = new Semaphore(WAITING_LIMIT);

  /**
   * @param synced opens when the caches have synced and custom resources are served
   * @param requestTimeout a request waits for up to a quarter of this, as in flow control
   */
  public CacheSyncGate(CountDownLatch synced, Duration requestTimeout) {
    this.synced = synced;
    this.timeout = requestTimeout.dividedBy(4);
  }

  void await(ApiRequest request) throws InterruptedException {
    if (synced.getCount() > 0 && !isExempt(request) && !awaitSync()) {
      throw ApiErrors.tooManyRequests(
          "the API server has not synced its caches yet: see /readyz?verbose for details", 1);
    }
  }

  private static boolean isExempt(ApiRequest request) {
    return EXEMPT_PATHS.matcher(request.info().path()).matches();
  }

  private boolean awaitSync() throws InterruptedException {
    if (!waitSlots.tryAcquire()) {
      return false;
    }
    try {
      return synced.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      waitSlots.release();
    }
  }
}
