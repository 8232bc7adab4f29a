package kontiki.orchestrator.compose.load;

/** A problem in a project that the user can fix. The message must not quote a secret. */
public final class ComposeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ComposeException(String message) {
    super(message);
  }

  public ComposeException(String message, Throwable cause) {
    super(message, cause);
  }
}
