package kontiki.orchestrator.api.cel;

/** Thrown when an expression fails at runtime. The message matches cel-go's. */
public final class EvaluationException extends RuntimeException {
  private final boolean tooCostly;

  public EvaluationException(String message) {
    this(message, false);
  }

  private EvaluationException(String message, boolean tooCostly) {
    super(message, null, false, false);
    this.tooCostly = tooCostly;
  }

  static EvaluationException tooCostly(String message) {
    return new EvaluationException(message, true);
  }

  /** Returns whether evaluation was aborted because it exceeded the per-expression cost limit. */
  public boolean isTooCostly() {
    return tooCostly;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
