package kontiki.orchestrator.api.tree;

/** Thrown when a document cannot be parsed. The message gives the problem and its location. */
public final class TreeSyntaxException extends RuntimeException {
  public TreeSyntaxException(String message) {
    super(message);
  }

  public TreeSyntaxException(String message, Throwable cause) {
    super(message, cause);
  }
}
