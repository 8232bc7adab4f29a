package kontiki.orchestrator.client;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rate-limits a component's events per object, as client-go does: a burst of {@link #AT_ONCE}, then
 * one every {@link #INTERVAL}. Otherwise a ReplicaSet with ten thousand pods would get as many
 * events. Not thread-safe.
 */
final class EventAllowance {
  static final int AT_ONCE = 25;
  static final Duration INTERVAL = Duration.ofMinutes(5);

  private static final Duration FULL = INTERVAL.multipliedBy(AT_ONCE);

  /** For each object, the time up to which its tokens are consumed. Never later than now. */
  private final Map<String, Instant> used =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Instant> eldest) {
          return size() > EventRecorder.MAX_REMEMBERED;
        }
      };

  /**
   * Returns whether another event for the object may be written now, and consumes a token if so.
   */
  boolean take(String object, Instant now) {
    Instant unused = now.minus(FULL);
    Instant before = used.getOrDefault(object, unused);
    Instant after = (before.isBefore(unused) ? unused : before).plus(INTERVAL);
    if (after.isAfter(now)) {
      return false;
    }
    used.put(object, after);
    return true;
  }
}
