package kontiki.orchestrator.apiserver.http;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.status.Failures;

/**
 * Holds requests until a server that has just started knows what is in the store. Before that it
 * has no roles, accounts, policies, webhooks, quotas or custom resources: it would refuse who may,
 * admit what must not be, and miss what is there. Thread-safe.
 */
public final class Opening {
  /** So many wait at once; others are told to come again. */
  static final int WAITING_LIMIT = 2_000;

  /** What tells how the server is, and needs nothing of the store. */
  private static final Pattern OF_ITSELF =
      Pattern.compile("/(livez|readyz|healthz|version|metrics)(/.*)?");

  private final CountDownLatch known;
  private final Duration patience;
  private final Semaphore places = new Semaphore(WAITING_LIMIT);

  /**
   * @param known opens when the caches are filled and the custom resources served
   * @param requestTimeout a request waits for a quarter of it, as it would for its turn
   */
  public Opening(CountDownLatch known, Duration requestTimeout) {
    this.known = known;
    this.patience = requestTimeout.dividedBy(4);
  }

  void await(String path) throws InterruptedException {
    if (known.getCount() > 0 && !OF_ITSELF.matcher(path).matches() && !opensInTime()) {
      throw Failures.tooManyRequests(
          "the API server has not read its store yet: /readyz?verbose says why", 1);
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
