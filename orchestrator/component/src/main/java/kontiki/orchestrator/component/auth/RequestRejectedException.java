package kontiki.orchestrator.component.auth;

import kontiki.base.Internal;

/** Rejects a request with an HTTP status. The message becomes the response body. */
@Internal
public final class RequestRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int status;

  RequestRejectedException(int status, String message) {
    super(message);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
