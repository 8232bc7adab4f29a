package kontiki.orchestrator.apiserver.logs;

import java.util.HashMap;
import java.util.Map;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Limits concurrent searches, which take no seats in API Priority and Fairness. Each one has a
 * connection to every node, so a large cluster allows fewer. Thread-safe.
 */
final class LogSearchLimiter {
  private static final int MAX_NODE_CONNECTIONS = 4096;
  private static final int MAX_SEARCHES = 64;
  private static final int MIN_SEARCHES = 8;

  /** One user gets at most this fraction of the searches. */
  private static final int SHARES = 8;

  private final Map<String, Integer> running = new HashMap<>();
  private final String subject;
  private final int maxSearches;
  private int total;

  LogSearchLimiter() {
    this("log", MAX_SEARCHES);
  }

  /**
   * @param subject what is searched, for error messages
   */
  LogSearchLimiter(String subject, int maxSearches) {
    this.subject = subject;
    this.maxSearches = maxSearches;
  }

  /** The service accounts of a namespace are one user, because a tenant can create any number. */
  static String key(ApiUserInfo user) {
    String name = user.name();
    return name.startsWith(ApiUserInfo.SERVICE_ACCOUNT_PREFIX)
        ? name.substring(0, name.lastIndexOf(':'))
        : name;
  }

  /** Counts a search until {@link #release}, or throws a 429 error. */
  synchronized void acquire(ApiUserInfo user, int nodes) {
    int limit = Math.clamp(MAX_NODE_CONNECTIONS / Math.max(1, nodes), MIN_SEARCHES, maxSearches);
    int own = running.getOrDefault(key(user), 0);
    if (own >= limit / SHARES) {
      throw ApiErrors.tooManyRequests(
          "too many concurrent %s searches (at most %d for each user): stop one and try again"
              .formatted(subject, limit / SHARES),
          1);
    }
    // Half of the capacity is kept for users who have no search yet.
    if (total >= (own == 0 ? limit : limit / 2)
        && !user.groups().contains(ApiUserInfo.MASTERS_GROUP)) {
      throw ApiErrors.tooManyRequests(
          "too many concurrent %s searches: try again later".formatted(subject), 5);
    }
    running.put(key(user), own + 1);
    total++;
  }

  synchronized void release(ApiUserInfo user) {
    running.computeIfPresent(key(user), (_, count) -> count == 1 ? null : count - 1);
    total--;
  }
}
