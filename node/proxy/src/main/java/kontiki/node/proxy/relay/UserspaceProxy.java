package kontiki.node.proxy.relay;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceProxy;

/**
 * The userspace proxy mode. Kernel rules redirect traffic to loopback ports of this process, which
 * forwards it to the endpoints; these see the node's address as the source. Other hosts can reach
 * the ports only through those rules. SCTP Services stay in the kernel, because Java does not
 * support SCTP. All Services do while network policies exist, because policies would see a relayed
 * connection as the node's own. Not thread-safe.
 */
public final class UserspaceProxy implements ServiceProxy {
  private final ServiceProxy kernel;
  private final SelectorProvider sockets;
  private final Map<String, Relay> relays = new HashMap<>();
  private final Set<SocketChannel> relayed = ConcurrentHashMap.newKeySet();
  private boolean showsClients;

  /**
   * Creates a proxy whose relays run in the network namespace of the given provider.
   *
   * @param kernel redirects connections to the relays
   */
  public UserspaceProxy(ServiceProxy kernel, SelectorProvider sockets) {
    this.kernel = kernel;
    this.sockets = sockets;
  }

  @Override
  public boolean showClients(boolean needed) {
    boolean changes = showsClients != needed;
    showsClients = needed;
    return changes;
  }

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    Set<String> used = new HashSet<>();
    List<ServicePlan> led = new ArrayList<>();
    for (ServicePlan plan : services) {
      if (showsClients || plan.service().protocol() == Protocol.SCTP) {
        led.add(plan);
      } else {
        led.add(
            plan.through(
                relay(plan.service(), "cluster", plan.cluster(), used),
                relay(plan.service(), "local", plan.local(), used)));
      }
    }
    kernel.apply(led);
    for (String name : List.copyOf(relays.keySet())) {
      Relay relay = used.contains(name) ? null : relays.remove(name);
      if (relay != null) {
        relay.close();
      }
    }
    if (showsClients) {
      for (SocketChannel unjudged : relayed) {
        unjudged.close();
      }
    }
  }

  private Optional<Endpoint> relay(
      ServicePort service, String pool, List<Endpoint> endpoints, Set<String> used)
      throws IOException {
    if (endpoints.isEmpty()) {
      return Optional.empty();
    }
    String name = service.id() + "/" + pool;
    used.add(name);
    Relay relay = relays.get(name);
    if (relay == null || !relay.isOpen()) {
      relay =
          service.protocol() == Protocol.UDP
              ? new UdpRelay(sockets)
              : new TcpRelay(sockets, relayed);
      relays.put(name, relay);
    }
    relay.update(endpoints, service.affinitySeconds());
    return Optional.of(new Endpoint("127.0.0.1", relay.port(), true, true, true, false));
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    return kernel.check(services);
  }

  @Override
  public void verify() throws IOException {
    kernel.verify();
  }

  @Override
  public void remove() throws IOException {
    kernel.remove();
    for (Relay relay : relays.values()) {
      relay.close();
    }
    relays.clear();
  }
}
