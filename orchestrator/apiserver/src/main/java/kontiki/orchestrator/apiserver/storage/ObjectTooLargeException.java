package kontiki.orchestrator.apiserver.storage;

/**
 * The datastore refused a write because of its size. It was not applied, and a retry would fail.
 */
public final class ObjectTooLargeException extends StorageException {
  private static final long serialVersionUID = 1L;

  ObjectTooLargeException(String message, Throwable cause) {
    super(message, cause);
  }
}
