package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * The ipvs proxy mode, in which IPVS selects the endpoint. nftables rules decide which clients may
 * use each address, and redirect them to a virtual server on loopback. For the Service
 * 10.96.0.1:443 that is 127.96.0.1:443, or 127.224.0.1:443 for node-local traffic. IPv6 uses {@link
 * Ipv6RelayAddresses}. SCTP, and UDP over IPv6, are handled by nftables alone. Not thread-safe.
 *
 * @param nftables redirects connections to the virtual servers
 */
public record IpvsProxy(
    ServiceProxyModeBackend nftables,
    IpvsVirtualServers servers,
    Ipv6RelayAddresses addresses,
    IpvsScheduler scheduler)
    implements ServiceProxyModeBackend {
  /** XORed into the second octet to get the virtual server for node-local endpoints. */
  private static final int LOCAL_OCTET_MASK = 128;

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    SortedMap<String, IpvsVirtualServers.Server> desired = new TreeMap<>();
    List<ServicePlan> plans = new ArrayList<>();
    Set<String> conflicts = conflicts(services);
    for (ServicePlan plan : services) {
      if (!usesIpvs(plan.service()) || conflicts.contains(serverName(plan.service(), false))) {
        plans.add(plan);
      } else {
        List<String> pods =
            Stream.concat(plan.cluster().stream(), plan.local().stream())
                .filter(ServiceEndpoint::local)
                .map(ServiceEndpoint::address)
                .distinct()
                .toList();
        plans.add(
            plan.withRelays(
                addVirtualServer(plan.service(), false, plan.cluster(), desired),
                addVirtualServer(plan.service(), true, plan.local(), desired),
                pods));
      }
    }
    addresses.apply();
    servers.apply(desired);
    nftables.apply(plans);
  }

  /**
   * Returns the virtual servers that several Services would share, because their cluster IPs differ
   * only in the first nine bits. nftables alone handles those Services.
   */
  private static Set<String> conflicts(List<ServicePlan> services) {
    Set<String> seen = new HashSet<>();
    return services.stream()
        .map(ServicePlan::service)
        .filter(IpvsProxy::usesIpvs)
        .flatMap(service -> Stream.of(serverName(service, false), serverName(service, true)))
        .filter(name -> !seen.add(name))
        .collect(Collectors.toSet());
  }

  private static String serverName(ServicePortInfo service, boolean isLocal) {
    return (service.protocol() == Protocol.UDP ? "-u " : "-t ")
        + IpAddresses.withPort(
            virtualIp(service.clusterAddresses().getFirst(), isLocal), service.port());
  }

  /** IPVS rejects a fragmented IPv6 datagram from the pod bridge as too big. */
  private static boolean usesIpvs(ServicePortInfo service) {
    return !service.clusterAddresses().isEmpty()
        && switch (service.protocol()) {
          case TCP -> true;
          case UDP -> service.family() == IpFamily.IPV4;
          case SCTP -> false;
        };
  }

  private Optional<ServiceEndpoint> addVirtualServer(
      ServicePortInfo service,
      boolean isLocal,
      List<ServiceEndpoint> endpoints,
      SortedMap<String, IpvsVirtualServers.Server> desired) {
    if (endpoints.isEmpty()) {
      return Optional.empty();
    }
    String virtualIp = virtualIp(service.clusterAddresses().getFirst(), isLocal);
    desired.put(
        serverName(service, isLocal),
        new IpvsVirtualServers.Server(
            scheduler,
            service.policy().affinitySeconds(),
            endpoints.stream()
                .map(one -> IpAddresses.withPort(one.address(), one.port()))
                .toList()));
    return Optional.of(new ServiceEndpoint(virtualIp, service.port(), true, true, true, false));
  }

  private static String virtualIp(String clusterIp, boolean isLocal) {
    if (IpFamily.of(clusterIp) == IpFamily.IPV6) {
      return Ipv6RelayAddresses.virtualIp(clusterIp, isLocal);
    }
    String[] octets = clusterIp.split("\\.");
    int second = Integer.parseInt(octets[1]) ^ (isLocal ? LOCAL_OCTET_MASK : 0);
    return "127." + second + "." + octets[2] + "." + octets[3];
  }

  @Override
  public void masqueradeEgress(boolean enabled) {
    nftables.masqueradeEgress(enabled);
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    return nftables.check(services);
  }

  @Override
  public void verify() throws IOException {
    addresses.verify();
    servers.verify();
    nftables.verify();
  }

  @Override
  public void remove() throws IOException {
    nftables.remove();
    servers.remove();
    addresses.remove();
  }
}
