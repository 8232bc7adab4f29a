package kontiki.orchestrator.client;

/**
 * A watch event.
 *
 * @param object the object after the change; for DELETED, its last state; for BOOKMARK, only the
 *     resource version is meaningful
 */
public record WatchEvent<T>(Type type, T object) {
  /** The type of the event. */
  public enum Type {
    ADDED,
    MODIFIED,
    DELETED,
    BOOKMARK
  }
}
