package kontiki.pki.transport;

import java.io.IOException;

/** Thrown when a request body that is needed in full does not arrive in time. */
public final class SlowSenderException extends IOException {
  private static final long serialVersionUID = 1L;

  SlowSenderException(String message) {
    super(message);
  }
}
