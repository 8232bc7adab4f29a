package kontiki.node.proxy.network;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@code routes} backend: each node is the gateway for its pod CIDR, without encapsulation. */
final class HostGatewayBackend implements PodNetworkBackend {
  @Override
  public SortedMap<String, String> prepare(PodNetworkPlan plan) {
    SortedMap<String, String> routes = new TreeMap<>();
    plan.peers().forEach((range, peer) -> routes.put(range, "via " + peer.address()));
    return routes;
  }

  @Override
  public Optional<String> link() {
    return Optional.empty();
  }

  @Override
  public int mtu() {
    return 0;
  }
}
