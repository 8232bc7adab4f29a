package kontiki.chaos.fault;

import java.io.IOException;

/** Thrown when the run observes incorrect behaviour that would not appear in the history. */
public final class InvariantViolationException extends IOException {
  private static final long serialVersionUID = 1;

  public InvariantViolationException(String message) {
    super(message);
  }
}
