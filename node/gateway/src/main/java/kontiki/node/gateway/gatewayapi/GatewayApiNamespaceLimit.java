package kontiki.node.gateway.gatewayapi;

import java.util.HashMap;
import java.util.Map;

/** A per-namespace limit. Callers charge the oldest objects first. Not thread-safe. */
final class GatewayApiNamespaceLimit {
  private final long limit;
  private final Map<String, Long> used = new HashMap<>();

  GatewayApiNamespaceLimit(long limit) {
    this.limit = limit;
  }

  boolean hasCapacity(String namespace, long amount) {
    return used.getOrDefault(namespace, 0L) + amount <= limit;
  }

  /** Acquires the whole amount or nothing. */
  boolean tryAcquire(String namespace, long amount) {
    boolean fits = hasCapacity(namespace, amount);
    if (fits) {
      used.merge(namespace, amount, Long::sum);
    }
    return fits;
  }
}
