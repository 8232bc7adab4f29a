package kontiki.node.kubelet.server;

/** Rejects a request with an HTTP status. The message becomes the response body. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int status;

  Refusal(int status, String message) {
    super(message);
    this.status = status;
  }

  int status() {
    return status;
  }
}
