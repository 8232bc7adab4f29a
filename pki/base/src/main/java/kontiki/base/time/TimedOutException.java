package kontiki.base.time;

import java.io.IOException;

/** An operation was too slow, and was stopped. */
public final class TimedOutException extends IOException {
  private static final long serialVersionUID = 1;

  public TimedOutException(String message) {
    super(message);
  }
}
