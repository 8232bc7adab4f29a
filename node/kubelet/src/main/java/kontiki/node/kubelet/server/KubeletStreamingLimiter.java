package kontiki.node.kubelet.server;

import java.util.HashMap;
import java.util.Map;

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

  private final Map<String, Integer> byNamespace = new HashMap<>();
  private int total;

  /**
   * Counts a request until {@link #release}.
   *
   * @throws KubeletHttpException with 429 if there are too many
   */
  synchronized void acquire(String namespace) {
    int inNamespace = byNamespace.getOrDefault(namespace, 0);
    if (inNamespace >= (total >= MAX_PER_NODE ? RESERVED_PER_NAMESPACE : MAX_PER_NAMESPACE)) {
      throw new KubeletHttpException(
          429,
          "too many concurrent logs, exec, attach and port-forward requests (at most %d per namespace and %d per node): close some and try again"
              .formatted(MAX_PER_NAMESPACE, MAX_PER_NODE));
    }
    total++;
    byNamespace.merge(namespace, 1, Integer::sum);
  }

  synchronized void release(String namespace) {
    total--;
    byNamespace.computeIfPresent(namespace, (_, count) -> count == 1 ? null : count - 1);
  }
}
