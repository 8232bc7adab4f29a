package kontiki.node.gateway.wire;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.gateway.route.RouteBackend;

/**
 * Resolves the names of backends outside of the cluster, with the node's resolver. The gateway
 * connects to exactly the addresses that were checked here. Thread-safe.
 */
final class ExternalBackendDnsResolver implements AutoCloseable {
  private static final Duration CACHE_TIME = Duration.ofSeconds(5);
  private static final int MAX_CACHED = 10_000;

  private record Key(String namespace, InetSocketAddress name) {}

  private record Entry(CompletableFuture<List<InetSocketAddress>> addresses, long startedNanos) {
    boolean isUsable() {
      return !addresses.isDone() || System.nanoTime() - startedNanos < CACHE_TIME.toNanos();
    }
  }

  private final GatewayPerNamespaceExecutor workers =
      new GatewayPerNamespaceExecutor("gateway-dns");
  private final Map<Key, Entry> cache = new ConcurrentHashMap<>();

  /** Resolves a name. The future has at least one address, or fails. */
  CompletableFuture<List<InetSocketAddress>> resolve(
      InetSocketAddress name, RouteBackend.Lookup lookup) {
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    return cache
        .compute(
            new Key(lookup.namespace(), name),
            (key, entry) ->
                entry != null && entry.isUsable()
                    ? entry
                    : new Entry(
                        workers.submit(lookup.namespace(), () -> lookUp(name, lookup)),
                        System.nanoTime()))
        .addresses();
  }

  private static List<InetSocketAddress> lookUp(
      InetSocketAddress name, RouteBackend.Lookup lookup) {
    try {
      List<InetSocketAddress> allowed =
          Arrays.stream(InetAddress.getAllByName(name.getHostString()))
              .map(address -> new InetSocketAddress(address, name.getPort()))
              .filter(lookup.isAllowed())
              .toList();
      if (allowed.isEmpty()) {
        throw new UnknownHostException(
            name.getHostString()
                + " has only addresses of the node or the cluster, or reserved ones");
      }
      return allowed;
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    workers.close();
  }
}
