package kontiki.orchestrator.client.internal.flowcontrol;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rate-limits a component's events per object and type, as client-go does: a burst of {@link
 * #BURST}, then one every {@link #REFILL_INTERVAL}. Otherwise a ReplicaSet with ten thousand pods
 * would get as many events. Not thread-safe.
 */
public final class EventSpamFilter {
  static final int BURST = 25;
  static final Duration REFILL_INTERVAL = Duration.ofMinutes(5);

  private static final int MAX_OBJECTS = 4096;
  private static final Duration FULL_REFILL_TIME = REFILL_INTERVAL.multipliedBy(BURST);

  /** For each object, the time up to which its tokens are consumed. Never later than now. */
  private final Map<String, Instant> consumedUntil =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Instant> eldest) {
          return size() > MAX_OBJECTS;
        }
      };

  /** Consumes a token and returns true if another event for the object may be written now. */
  public boolean tryAcquire(String object, Instant now) {
    Instant fullBucket = now.minus(FULL_REFILL_TIME);
    Instant before = consumedUntil.getOrDefault(object, fullBucket);
    Instant after = (before.isBefore(fullBucket) ? fullBucket : before).plus(REFILL_INTERVAL);
    if (after.isAfter(now)) {
      return false;
    }
    consumedUntil.put(object, after);
    return true;
  }
}
