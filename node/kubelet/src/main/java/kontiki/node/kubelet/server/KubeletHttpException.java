package kontiki.node.kubelet.server;

/** Rejects a request with an HTTP status. The message becomes the response body. */
final class KubeletHttpException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int status;

  KubeletHttpException(int status, String message) {
    super(message);
    this.status = status;
  }

  int status() {
    return status;
  }
}
