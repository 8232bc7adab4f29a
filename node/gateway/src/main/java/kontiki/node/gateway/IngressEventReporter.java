package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.time.MonotonicClock;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;

/**
 * Records the problems of objects as events: when a problem appears, after each edit, and again
 * before its event expires. Events are rate-limited per namespace, so that one namespace cannot
 * starve the others. Not thread-safe.
 */
final class IngressEventReporter {
  static final int MAX_PER_NAMESPACE_AND_SECOND = 20;
  static final Duration REPEAT_INTERVAL = Duration.ofMinutes(30);

  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Has the version, because readers take an event from before an edit to be out of date. */
  private record Key(String object, String uid, String version, IngressProblem problem) {}

  private final Events events;
  private final InstantSource clock;
  private final Map<String, Integer> recent = new HashMap<>();
  private Instant recentSince = Instant.EPOCH;
  private Map<Key, Instant> written = new HashMap<>();

  IngressEventReporter(Events events, InstantSource clock) {
    this.events = events;
    this.clock = MonotonicClock.of(clock);
  }

  /**
   * Records the events that are due.
   *
   * @param problems all current problems
   * @return the maximum delay until the next call
   */
  Duration report(List<ObjectProblem> problems) {
    Instant now = clock.instant();
    if (!now.isBefore(recentSince.plus(SECOND))) {
      recent.clear();
      recentSince = now;
    }
    Map<Key, Instant> current = new HashMap<>();
    boolean isBehind = false;
    for (ObjectProblem found : problems) {
      ObjectMeta metadata = found.object().getMetadata();
      IngressProblem problem = found.problem();
      Key key =
          new Key(
              found.object().getKind() + " " + Store.key(found.object()),
              String.valueOf(metadata.getUid()),
              String.valueOf(metadata.getResourceVersion()),
              problem);
      Instant last = current.getOrDefault(key, written.get(key));
      if (last != null && now.isBefore(last.plus(REPEAT_INTERVAL))) {
        current.put(key, last);
      } else if (recent.merge(String.valueOf(metadata.getNamespace()), 1, Integer::sum)
          <= MAX_PER_NAMESPACE_AND_SECOND) {
        events.warning(found.object(), problem.reason().toString(), problem.message());
        current.put(key, now);
      } else {
        isBehind = true;
      }
    }
    written = current;
    return isBehind ? SECOND : Duration.ofMinutes(1);
  }
}
