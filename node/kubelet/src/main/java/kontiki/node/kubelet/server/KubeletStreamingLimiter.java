package kontiki.node.kubelet.server;

import java.util.List;
import kontiki.base.limits.NamespaceBudget;
import kontiki.pki.transport.ResponseBody;

/**
 * Limits concurrent logs, exec, attach and port-forward requests, each of which holds buffers for a
 * slow reader. Thread-safe.
 */
final class KubeletStreamingLimiter {
  /** Enough for a log collector that follows 110 pods with a sidecar each. */
  static final int MAX_PER_NAMESPACE = 256;

  static final int MAX_PER_NODE = 512;

  /** A namespace gets this many even when others have used up the node's limit. */
  static final int RESERVED_PER_NAMESPACE = 4;

  /** What a request may buffer. */
  private static final long BYTES = ResponseBody.MAX_UNSENT;

  private final NamespaceBudget budget =
      new NamespaceBudget(
          new NamespaceBudget.Limits(
              MAX_PER_NAMESPACE * BYTES,
              MAX_PER_NODE * BYTES,
              RESERVED_PER_NAMESPACE * BYTES,
              Long.MAX_VALUE));

  /**
   * Counts a request until {@link #release}.
   *
   * @throws KubeletHttpException with 429 if there are too many
   */
  void acquire(String namespace) {
    if (!budget.tryCharge(List.of(namespace), BYTES)) {
      throw new KubeletHttpException(
          429,
          "too many concurrent logs, exec, attach and port-forward requests (at most %d per namespace and %d per node): close some and try again"
              .formatted(MAX_PER_NAMESPACE, MAX_PER_NODE));
    }
  }

  void release(String namespace) {
    budget.release(List.of(namespace), BYTES);
  }
}
