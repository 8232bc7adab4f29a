package kontiki.pki.transport;

import java.io.IOException;

/** Thrown when a response is aborted because the client read too slowly. */
public final class SlowReaderException extends IOException {
  private static final long serialVersionUID = 1L;

  SlowReaderException(String message) {
    super(message);
  }
}
