package kontiki.chaos.fault;

import java.io.IOException;

/**
 * Thrown when the run directly observes incorrect behaviour that would not appear in the history.
 */
public final class MisconductException extends IOException {
  private static final long serialVersionUID = 1;

  public MisconductException(String message) {
    super(message);
  }
}
