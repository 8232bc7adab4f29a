package kontiki.node.proxy.relay;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.node.proxy.rules.Endpoint;

/** Selects endpoints round-robin, with optional client IP session affinity. Thread-safe. */
final class Chooser {
  /** The limit on affinity entries. The least recently used one is evicted. */
  static final int CLIENTS_LIMIT = 65_535;

  private record Choice(Endpoint endpoint, long nanos) {}

  private final LinkedHashMap<InetAddress, Choice> choices = new LinkedHashMap<>(16, 0.75f, true);
  private List<Endpoint> endpoints = List.of();
  private int affinitySeconds;
  private int next;

  synchronized void update(List<Endpoint> now, int seconds) {
    endpoints = List.copyOf(now);
    affinitySeconds = seconds;
  }

  synchronized boolean has(Endpoint endpoint) {
    return endpoints.contains(endpoint);
  }

  /** Returns all endpoints in the order in which to try them for a client. */
  synchronized List<Endpoint> order(InetAddress client, long nowNanos) {
    if (endpoints.isEmpty()) {
      return List.of();
    }
    List<Endpoint> order = new ArrayList<>(endpoints);
    Collections.rotate(order, -(next++ % order.size()));
    Choice before = affinitySeconds > 0 ? choices.get(client) : null;
    if (before != null
        && nowNanos - before.nanos() < TimeUnit.SECONDS.toNanos(affinitySeconds)
        && order.remove(before.endpoint())) {
      order.addFirst(before.endpoint());
    }
    return order;
  }

  /** Records that the client was forwarded to this endpoint. */
  synchronized void chosen(InetAddress client, Endpoint endpoint, long nowNanos) {
    if (affinitySeconds > 0) {
      choices.put(client, new Choice(endpoint, nowNanos));
      if (choices.size() > CLIENTS_LIMIT) {
        Map.Entry<InetAddress, Choice> unused = choices.pollFirstEntry();
      }
    }
  }
}
