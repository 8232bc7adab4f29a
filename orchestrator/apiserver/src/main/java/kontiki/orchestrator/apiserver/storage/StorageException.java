package kontiki.orchestrator.apiserver.storage;

import org.jspecify.annotations.Nullable;

/**
 * A datastore request failed with an unknown outcome: a write may or may not have been applied. The
 * message is one line.
 */
public class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
