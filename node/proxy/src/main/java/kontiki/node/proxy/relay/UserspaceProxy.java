package kontiki.node.proxy.relay;

import java.io.IOException;
import java.net.BindException;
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
import kontiki.node.proxy.rules.Ipv6RelayAddresses;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * The userspace proxy mode. Kernel rules redirect traffic to loopback ports of this process, which
 * forwards it to the endpoints; these see the node's address as the source. Other hosts can reach
 * the ports only through those rules. SCTP Services stay in the kernel, because Java does not
 * support SCTP. All Services do while network policies exist, because policies would see a relayed
 * connection as the node's own. Not thread-safe.
 */
public final class UserspaceProxy implements ServiceProxyModeBackend {
  private final ServiceProxyModeBackend kernelProxy;
  private final Ipv6RelayAddresses addresses;
  private final SelectorProvider selectorProvider;
  private final Map<String, ServiceRelay> relays = new HashMap<>();
  private final Set<SocketChannel> relayed = ConcurrentHashMap.newKeySet();
  private boolean preservesSourceIp;

  /**
   * Creates a proxy whose relays run in the network namespace of the given provider.
   *
   * @param kernelProxy redirects connections to the relays
   */
  public UserspaceProxy(
      ServiceProxyModeBackend kernelProxy,
      Ipv6RelayAddresses addresses,
      SelectorProvider selectorProvider) {
    this.kernelProxy = kernelProxy;
    this.addresses = addresses;
    this.selectorProvider = selectorProvider;
  }

  @Override
  public boolean preserveSourceIp(boolean needed) {
    boolean changes = preservesSourceIp != needed;
    preservesSourceIp = needed;
    return changes;
  }

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    addresses.apply();
    Set<String> used = new HashSet<>();
    List<ServicePlan> plans = new ArrayList<>();
    for (ServicePlan plan : services) {
      if (preservesSourceIp || plan.service().protocol() == Protocol.SCTP) {
        plans.add(plan);
      } else {
        plans.add(
            plan.withRelays(
                relay(plan.service(), "cluster", plan.cluster(), used),
                relay(plan.service(), "local", plan.local(), used)));
      }
    }
    kernelProxy.apply(plans);
    for (String name : List.copyOf(relays.keySet())) {
      ServiceRelay relay = used.contains(name) ? null : relays.remove(name);
      if (relay != null) {
        relay.close();
      }
    }
    if (preservesSourceIp) {
      for (SocketChannel connection : relayed) {
        connection.close();
      }
    }
  }

  private Optional<ServiceEndpoint> relay(
      ServicePortInfo service, String pool, List<ServiceEndpoint> endpoints, Set<String> used)
      throws IOException {
    if (endpoints.isEmpty()) {
      return Optional.empty();
    }
    String address =
        service.family() == IpFamily.IPV4 ? "127.0.0.1" : Ipv6RelayAddresses.LISTEN_ADDRESS;
    String name = service.id() + "/" + service.family() + "/" + pool;
    used.add(name);
    ServiceRelay relay = relays.get(name);
    if (relay == null || !relay.isOpen()) {
      try {
        relay = open(service.protocol(), address);
      } catch (BindException e) {
        // Another program may have removed the address, and verify runs only after a successful
        // apply.
        addresses.verify();
        relay = open(service.protocol(), address);
      }
      relays.put(name, relay);
    }
    relay.update(endpoints, service.policy().affinitySeconds());
    return Optional.of(new ServiceEndpoint(address, relay.port(), true, true, true, false));
  }

  private ServiceRelay open(Protocol protocol, String address) throws IOException {
    return protocol == Protocol.UDP
        ? new UdpRelay(selectorProvider, address)
        : new TcpRelay(selectorProvider, address, relayed);
  }

  @Override
  public void masqueradeEgress(boolean enabled) {
    kernelProxy.masqueradeEgress(enabled);
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    return kernelProxy.check(services);
  }

  @Override
  public void verify() throws IOException {
    addresses.verify();
    kernelProxy.verify();
  }

  @Override
  public void remove() throws IOException {
    kernelProxy.remove();
    for (ServiceRelay relay : relays.values()) {
      relay.close();
    }
    relays.clear();
    addresses.remove();
  }
}
