package kontiki.orchestrator.federation.api;

/** The user's ManifestSet cannot be rolled out. The message goes to its status. */
public final class InvalidSetException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public InvalidSetException(String message) {
    super(message);
  }
}
