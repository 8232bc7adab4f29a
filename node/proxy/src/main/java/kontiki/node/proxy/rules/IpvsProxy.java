package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The ipvs proxy mode, in which IPVS selects the endpoint. nftables rules decide which clients may
 * use each address, and redirect them to a virtual server on loopback. For the Service
 * 10.96.0.1:443 that is 127.96.0.1:443, or 127.224.0.1:443 for node-local traffic. SCTP is handled
 * by nftables alone. Not thread-safe.
 */
public final class IpvsProxy implements ServiceProxy {
  /** XORed into the second octet to get the virtual server for node-local endpoints. */
  private static final int HERE = 128;

  private final ServiceProxy doors;
  private final IpvsServers servers;

  /**
   * Creates the proxy.
   *
   * @param doors redirects connections to the virtual servers
   */
  public IpvsProxy(ServiceProxy doors, IpvsServers servers) {
    this.doors = doors;
    this.servers = servers;
  }

  @Override
  public void apply(List<ServicePlan> services) throws IOException {
    SortedMap<String, IpvsServers.Server> wanted = new TreeMap<>();
    List<ServicePlan> led = new ArrayList<>();
    for (ServicePlan plan : services) {
      if (plan.service().protocol() == Protocol.SCTP
          || plan.service().clusterAddresses().isEmpty()) {
        led.add(plan);
      } else {
        List<String> pods =
            Stream.concat(plan.cluster().stream(), plan.local().stream())
                .filter(Endpoint::local)
                .map(Endpoint::address)
                .distinct()
                .toList();
        led.add(
            plan.through(
                server(plan.service(), 0, plan.cluster(), wanted),
                server(plan.service(), HERE, plan.local(), wanted),
                pods));
      }
    }
    servers.apply(wanted);
    doors.apply(led);
  }

  private static Optional<Endpoint> server(
      ServicePort service,
      int place,
      List<Endpoint> endpoints,
      SortedMap<String, IpvsServers.Server> wanted) {
    if (endpoints.isEmpty()) {
      return Optional.empty();
    }
    String[] address = service.clusterAddresses().getFirst().split("\\.");
    int second = Integer.parseInt(address[1]) ^ place;
    String own = "127." + second + "." + address[2] + "." + address[3];
    wanted.put(
        (service.protocol() == Protocol.UDP ? "-u " : "-t ") + own + ":" + service.port(),
        new IpvsServers.Server(
            service.affinitySeconds(),
            endpoints.stream().map(one -> one.address() + ":" + one.port()).toList()));
    return Optional.of(new Endpoint(own, service.port(), true, true, true, false));
  }

  @Override
  public Optional<String> check(List<ServicePlan> services) throws IOException {
    return doors.check(services);
  }

  @Override
  public void verify() throws IOException {
    servers.verify();
    doors.verify();
  }

  @Override
  public void remove() throws IOException {
    doors.remove();
    servers.remove();
  }
}
