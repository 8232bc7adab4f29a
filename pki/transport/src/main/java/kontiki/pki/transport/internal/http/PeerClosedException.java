package kontiki.pki.transport.internal.http;

import java.io.IOException;

/**
 * Signals that the peer closed a stream or connection. It has no stack trace: one is created for
 * every request and rarely inspected, and the trace would dominate its cost.
 */
public final class PeerClosedException extends IOException {
  private static final long serialVersionUID = 1L;

  public PeerClosedException(String message) {
    super(message);
  }

  @Override
  public Throwable fillInStackTrace() {
    return this;
  }
}
