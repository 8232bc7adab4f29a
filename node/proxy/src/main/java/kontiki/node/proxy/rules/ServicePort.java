package kontiki.node.proxy.rules;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import kontiki.node.proxy.input.Addresses;
import kontiki.node.proxy.input.Problem;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * One Service port and its endpoints in one IP family, with only the data that the rules need. All
 * strings are validated, so they can be written into commands.
 *
 * @param id namespace/name/protocol/port name, unique per cluster and IP family
 * @param clusterAddresses the ClusterIPs
 * @param externalAddresses the externalIPs, which any client may use
 * @param nodePort 0 if there is none
 * @param internalLocal whether internalTrafficPolicy is Local
 * @param externalLocal whether externalTrafficPolicy is Local
 * @param affinitySeconds the session affinity timeout; 0 disables affinity
 */
public record ServicePort(
    String id,
    Protocol protocol,
    List<String> clusterAddresses,
    List<String> externalAddresses,
    Balancer balancer,
    int port,
    int nodePort,
    boolean internalLocal,
    boolean externalLocal,
    int affinitySeconds,
    List<Endpoint> endpoints) {

  private static final Comparator<Endpoint> ORDER =
      Comparator.comparing(Endpoint::address).thenComparing(Endpoint::port);

  private static final Pattern ID = Pattern.compile("[a-z0-9/-]+");

  public ServicePort {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(Problem.quote(id) + " is not a valid Service port name");
    }
    clusterAddresses.forEach(Addresses::require);
    externalAddresses.forEach(Addresses::require);
    clusterAddresses = List.copyOf(clusterAddresses);
    externalAddresses = List.copyOf(externalAddresses);
    endpoints = endpoints.stream().sorted(ORDER).toList();
  }

  /** Returns the IP family of its addresses. */
  public IpFamily family() {
    return clusterAddresses.isEmpty() ? IpFamily.IPV4 : IpFamily.of(clusterAddresses.getFirst());
  }

  /** Returns a copy with only the matching externalIPs and load balancer IPs. */
  public ServicePort keeping(Predicate<String> external, Predicate<String> balanced) {
    return new ServicePort(
        id,
        protocol,
        clusterAddresses,
        externalAddresses.stream().filter(external).toList(),
        new Balancer(
            balancer.addresses().stream().filter(balanced).toList(), balancer.sourceRanges()),
        port,
        nodePort,
        internalLocal,
        externalLocal,
        affinitySeconds,
        endpoints);
  }

  /** Returns a copy without session affinity, for a relay that implements affinity itself. */
  ServicePort withoutAffinity() {
    return new ServicePort(
        id,
        protocol,
        clusterAddresses,
        externalAddresses,
        balancer,
        port,
        nodePort,
        internalLocal,
        externalLocal,
        0,
        endpoints);
  }

  /** Returns the endpoints on any node that get new connections. */
  public List<Endpoint> clusterEndpoints() {
    return usable(endpoint -> !endpoint.distant());
  }

  /** Returns the endpoints on this node that get new connections. */
  public List<Endpoint> localEndpoints() {
    return usable(Endpoint::local);
  }

  /** Returns the endpoints for connections to the ClusterIP. */
  public List<Endpoint> internalEndpoints() {
    return internalLocal ? localEndpoints() : clusterEndpoints();
  }

  /**
   * Returns the ready endpoints, or if there are none, those that are terminating but still serving
   * (KEP-1669).
   */
  private List<Endpoint> usable(Predicate<Endpoint> here) {
    List<Endpoint> ready = endpoints.stream().filter(here).filter(Endpoint::ready).toList();
    return ready.isEmpty()
        ? endpoints.stream().filter(here).filter(Endpoint::isLastResort).toList()
        : ready;
  }
}
