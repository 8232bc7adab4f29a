package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import kontiki.orchestrator.client.Store;

/**
 * Tracks the resource versions that a controller last wrote, so that it never acts on a cached copy
 * older than its own write. The informer observes the write shortly afterwards and requeues the
 * key. Thread-safe.
 */
public final class WrittenVersionTracker {
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,18}");

  private final Map<String, Long> versions = new ConcurrentHashMap<>();

  /** Records the object that the API server returned for a write. */
  public void recordWrite(HasMetadata response) {
    versions.put(Store.key(response), version(response));
  }

  /** Returns whether the cached object is older than the last write. */
  public boolean isOutdated(HasMetadata cached) {
    return version(cached) < versions.getOrDefault(Store.key(cached), 0L);
  }

  /** Stops tracking a deleted object. */
  public void forget(String key) {
    versions.remove(key);
  }

  private static long version(HasMetadata object) {
    String text = object.getMetadata().getResourceVersion();
    return text != null && VERSION.matcher(text).matches() ? Long.parseLong(text) : Long.MAX_VALUE;
  }
}
