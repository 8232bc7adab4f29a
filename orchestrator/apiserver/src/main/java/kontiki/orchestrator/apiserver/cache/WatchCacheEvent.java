package kontiki.orchestrator.apiserver.cache;

import org.jspecify.annotations.Nullable;

/**
 * A change to one object.
 *
 * @param object the new state; for a deletion, the last state with the deletion's revision
 * @param previous the previous state; null for a create, and the same as {@code object} for a
 *     deletion
 */
public record WatchCacheEvent(Type type, CachedObject object, @Nullable CachedObject previous) {
  /** The watch event type. */
  public enum Type {
    ADDED,
    MODIFIED,
    DELETED
  }

  public long revision() {
    return object.revision();
  }
}
