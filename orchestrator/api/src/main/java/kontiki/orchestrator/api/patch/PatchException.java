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
  private final Detail detail;

  private enum Detail {
    NONE,
    FAILED_TEST,
    FAILED_MERGE
  }

  private PatchException(Reason reason, String message, Detail detail) {
    super(message);
    this.reason = reason;
    this.detail = detail;
  }

  static PatchException malformed(String message) {
    return new PatchException(Reason.MALFORMED, message, Detail.NONE);
  }

  static PatchException inapplicable(String message) {
    return new PatchException(Reason.INAPPLICABLE, message, Detail.NONE);
  }

  public Reason reason() {
    return reason;
  }

  static PatchException failedTest(String message) {
    return new PatchException(Reason.INAPPLICABLE, message, Detail.FAILED_TEST);
  }

  static PatchException failedMerge(String message) {
    return new PatchException(Reason.MALFORMED, message, Detail.FAILED_MERGE);
  }

  /**
   * Returns whether a strategic merge patch has a list item or a directive that cannot be merged.
   * Kubernetes responds to these malformed patches with status 500.
   */
  public boolean isFailedMerge() {
    return detail == Detail.FAILED_MERGE;
  }

  /** Returns whether the patch failed because of a JSON patch {@code test} operation. */
  public boolean isFailedTest() {
    return detail == Detail.FAILED_TEST;
  }
}
