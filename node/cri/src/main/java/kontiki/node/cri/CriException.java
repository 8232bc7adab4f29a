package kontiki.node.cri;

/**
 * Thrown when a call to the container runtime fails. Use {@link #reason()} to handle it. The
 * message comes from the runtime and is for display only, never for parsing.
 */
public final class CriException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Reason {
    /** The sandbox, container or image does not exist. */
    NOT_FOUND,
    /** The runtime is unreachable or still starting. The call can be retried. */
    UNAVAILABLE,
    /** The call timed out and may or may not have taken effect. Check the state before retrying. */
    DEADLINE_EXCEEDED,
    /** The runtime does not implement this call. */
    UNIMPLEMENTED,
    /** The runtime attempted the operation, and it failed. */
    FAILED
  }

  private final Reason reason;

  public CriException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public CriException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
