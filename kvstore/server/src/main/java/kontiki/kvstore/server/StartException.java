package kontiki.kvstore.server;

/**
 * Thrown when a member cannot start as configured. The one-line message says why and what to do.
 */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StartException(String message) {
    super(message);
  }

  public StartException(String message, Throwable cause) {
    super(message, cause);
  }
}
