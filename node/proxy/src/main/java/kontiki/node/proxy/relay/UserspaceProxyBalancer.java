package kontiki.node.proxy.relay;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.node.proxy.rules.ServiceEndpoint;

/** Selects endpoints round-robin, with optional client IP session affinity. Thread-safe. */
final class UserspaceProxyBalancer {
  /** The limit on affinity entries. The least recently used one is evicted. */
  static final int MAX_CLIENTS = 65_535;

  private record Affinity(ServiceEndpoint endpoint, long nanos) {}

  private final LinkedHashMap<InetAddress, Affinity> affinities =
      new LinkedHashMap<>(16, 0.75f, true);
  private List<ServiceEndpoint> endpoints = List.of();
  private int affinitySeconds;
  private int next;

  synchronized void update(List<ServiceEndpoint> newEndpoints, int seconds) {
    endpoints = List.copyOf(newEndpoints);
    affinitySeconds = seconds;
  }

  synchronized boolean contains(ServiceEndpoint endpoint) {
    return endpoints.contains(endpoint);
  }

  /** Returns all endpoints in the order in which to try them for a client. */
  synchronized List<ServiceEndpoint> order(InetAddress client, long nowNanos) {
    if (endpoints.isEmpty()) {
      return List.of();
    }
    List<ServiceEndpoint> order = new ArrayList<>(endpoints);
    Collections.rotate(order, -(next++ % order.size()));
    Affinity previous = affinitySeconds > 0 ? affinities.get(client) : null;
    if (previous != null
        && nowNanos - previous.nanos() < TimeUnit.SECONDS.toNanos(affinitySeconds)
        && order.remove(previous.endpoint())) {
      order.addFirst(previous.endpoint());
    }
    return order;
  }

  /** Records that the client was forwarded to this endpoint. */
  synchronized void recordAffinity(InetAddress client, ServiceEndpoint endpoint, long nowNanos) {
    if (affinitySeconds > 0) {
      affinities.put(client, new Affinity(endpoint, nowNanos));
      if (affinities.size() > MAX_CLIENTS) {
        var _ = affinities.pollFirstEntry();
      }
    }
  }
}
