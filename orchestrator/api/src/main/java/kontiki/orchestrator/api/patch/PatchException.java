package kontiki.orchestrator.api.patch;

/** Thrown when a patch cannot be applied. */
public final class PatchException extends RuntimeException {
  /** Why the patch failed. */
  public enum Reason {
    /** The patch is malformed: status 400. */
    MALFORMED,
    /** The patch does not apply to the target object: status 422. */
    INAPPLICABLE
  }

  private final Reason reason;
  private final boolean failedTest;

  private PatchException(Reason reason, String message, boolean failedTest) {
    super(message);
    this.reason = reason;
    this.failedTest = failedTest;
  }

  static PatchException malformed(String message) {
    return new PatchException(Reason.MALFORMED, message, false);
  }

  static PatchException inapplicable(String message) {
    return new PatchException(Reason.INAPPLICABLE, message, false);
  }

  public Reason reason() {
    return reason;
  }

  static PatchException failedTest(String message) {
    return new PatchException(Reason.INAPPLICABLE, message, true);
  }

  /** Returns whether the patch failed because of a JSON patch {@code test} operation. */
  public boolean isFailedTest() {
    return failedTest;
  }
}
