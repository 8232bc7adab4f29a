package kontiki.orchestrator.api.cel;

/** A syntax or type error in an expression. The message locates it in Kubernetes' format. */
public final class CompilationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String issues;

  public CompilationException(String message) {
    this(message, message);
  }

  /**
   * @param issues the CEL compiler's diagnostics, without any prefix
   */
  CompilationException(String message, String issues) {
    super(message, null, false, false);
    this.issues = issues;
  }

  String issues() {
    return issues;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
