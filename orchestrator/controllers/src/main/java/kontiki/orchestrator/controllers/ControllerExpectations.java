package kontiki.orchestrator.controllers;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import kontiki.base.time.MonotonicClock;

/**
 * Tracks, per key, the creations and deletions that a controller has issued but its informer has
 * not observed yet. Until all are observed, the cached object count is stale and acting on it would
 * create or delete twice. Expectations expire after {@link #TIMEOUT}. Thread-safe.
 */
public final class ControllerExpectations {
  public static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final class Expectation {
    private int creations;
    private final Set<String> deletions = new LinkedHashSet<>();
    private final Instant since;

    Expectation(Instant since) {
      this.since = since;
    }
  }

  private final InstantSource clock;
  private final Map<String, Expectation> byKey = new HashMap<>();

  public ControllerExpectations(InstantSource clock) {
    this.clock = MonotonicClock.of(clock);
  }

  /** Records that the controller is about to create this many objects and delete these keys. */
  public synchronized void expect(String key, int creations, Collection<String> deletions) {
    Expectation expected = new Expectation(clock.instant());
    expected.creations = creations;
    expected.deletions.addAll(deletions);
    byKey.put(key, expected);
  }

  /** Records that a created object was observed, or that its creation failed. */
  public synchronized void creationObserved(String key) {
    Expectation expected = byKey.get(key);
    if (expected != null && expected.creations > 0) {
      expected.creations--;
    }
  }

  /** Records that a deletion was observed, or that it failed. */
  public synchronized void deletionObserved(String key, String object) {
    Expectation expected = byKey.get(key);
    if (expected != null) {
      expected.deletions.remove(object);
    }
  }

  /** Returns whether all expectations for the key were observed or have expired. */
  public synchronized boolean isSatisfied(String key) {
    Expectation expected = byKey.get(key);
    return expected == null
        || (expected.creations <= 0 && expected.deletions.isEmpty())
        || clock.instant().isAfter(expected.since.plus(TIMEOUT));
  }

  public synchronized void forget(String key) {
    byKey.remove(key);
  }
}
