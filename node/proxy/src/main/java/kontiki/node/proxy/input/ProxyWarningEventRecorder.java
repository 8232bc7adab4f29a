package kontiki.node.proxy.input;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records an event and a log line for each new problem of one proxy stage. Not thread-safe. */
public final class ProxyWarningEventRecorder {
  /** Events expire after an hour, so a persistent problem is reported again. */
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(30);

  private static final Logger LOG = LoggerFactory.getLogger(ProxyWarningEventRecorder.class);

  private final Events events;
  private final InstantSource clock;
  private Map<String, Instant> reported = new HashMap<>();

  public ProxyWarningEventRecorder(Events events, InstantSource clock) {
    this.events = events;
    this.clock = MonotonicClock.of(clock);
  }

  /** Takes all current problems, and reports the first one for each object and reason. */
  public void report(List<ProxySkippedObjectWarning> problems) {
    Instant now = clock.instant();
    Map<String, Instant> current = new HashMap<>();
    Set<String> seen = new HashSet<>();
    for (ProxySkippedObjectWarning problem : problems) {
      String object = problem.object().getKind() + " " + Store.key(problem.object());
      if (!seen.add(object + " " + problem.reason())) {
        continue;
      }
      String key = object + " " + problem.object().getMetadata().getUid() + " " + problem.message();
      Instant last = reported.get(key);
      if (last == null || last.plus(REPEAT_INTERVAL).isBefore(now)) {
        LOG.warn("{}: {}", object, problem.message());
        events.warning(problem.object(), problem.reason(), problem.message());
        last = now;
      }
      current.put(key, last);
    }
    reported = current;
  }
}
