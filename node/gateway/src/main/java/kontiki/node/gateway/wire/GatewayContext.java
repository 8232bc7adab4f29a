package kontiki.node.gateway.wire;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The state that all connections of a gateway share. Each event loop has its own backend
 * connections, so that an exchange stays on one event loop. Thread-safe.
 */
final class GatewayContext {
  private final GatewayLimits limits;
  private final GatewayMetrics metrics;
  private final BackendSslContextCache contexts = new BackendSslContextCache();
  private final ExternalBackendDnsResolver resolver = new ExternalBackendDnsResolver();
  private final BasicAuthPasswordChecker passwords = new BasicAuthPasswordChecker();
  private final ClientRateLimiter rateLimiter = new ClientRateLimiter();
  private final Map<EventLoop, BackendConnectionPool> pools = new ConcurrentHashMap<>();
  private volatile boolean isDraining;

  GatewayContext(GatewayLimits limits, GatewayMetrics metrics) {
    this.limits = limits;
    this.metrics = metrics;
  }

  GatewayLimits limits() {
    return limits;
  }

  GatewayMetrics metrics() {
    return metrics;
  }

  /** Returns a random number for choosing between weighted backends. */
  int nextRandom() {
    return ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
  }

  /** Returns the backend connection pool of an event loop. */
  BackendConnectionPool connectionPool(EventLoop loop) {
    return pools.computeIfAbsent(
        loop, eventLoop -> new BackendConnectionPool(eventLoop, limits, contexts, resolver));
  }

  BasicAuthPasswordChecker passwords() {
    return passwords;
  }

  ClientRateLimiter rateLimiter() {
    return rateLimiter;
  }

  /** Returns whether each connection ends after its current request. */
  boolean isDraining() {
    return isDraining;
  }

  void startDraining() {
    isDraining = true;
  }

  void close() {
    pools.values().forEach(BackendConnectionPool::close);
    resolver.close();
    passwords.close();
  }
}
