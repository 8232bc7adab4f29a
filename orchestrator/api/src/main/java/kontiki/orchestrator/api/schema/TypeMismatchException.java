package kontiki.orchestrator.api.schema;

/** Thrown when a value does not match its field's type. The message matches kube-apiserver's. */
public final class TypeMismatchException extends RuntimeException {
  private final String path;
  private final String conversion;

  public TypeMismatchException(String path, String message) {
    this(path, message, message);
  }

  /**
   * @param conversion the message that kube-apiserver uses if the value came from a patch
   */
  TypeMismatchException(String path, String message, String conversion) {
    super(message);
    this.path = path;
    this.conversion = conversion;
  }

  /** Returns the message to use if the value came from a patch. */
  public String conversion() {
    return conversion;
  }

  /** Returns the path of the value, such as {@code spec.containers[0].ports}. */
  public String path() {
    return path;
  }
}
