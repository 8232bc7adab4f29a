package kontiki.node.proxy.rules;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.network.UserText;

/**
 * One Service port and its endpoints in one IP family, with only the data that the rules need. All
 * strings are validated, so they can be written into commands.
 *
 * @param id namespace/name/protocol/port name, unique per cluster and IP family
 * @param clusterAddresses the ClusterIPs
 * @param externalAddresses the externalIPs, which any client may use
 * @param nodePort 0 if there is none
 */
public record ServicePortInfo(
    String id,
    Protocol protocol,
    List<String> clusterAddresses,
    List<String> externalAddresses,
    LoadBalancerInfo loadBalancer,
    int port,
    int nodePort,
    TrafficPolicy policy,
    List<ServiceEndpoint> endpoints) {
  /**
   * Which endpoints get the traffic of a client.
   *
   * @param internalLocal whether internalTrafficPolicy is Local
   * @param externalLocal whether externalTrafficPolicy is Local
   * @param affinitySeconds the session affinity timeout; 0 disables affinity
   */
  public record TrafficPolicy(boolean internalLocal, boolean externalLocal, int affinitySeconds) {}

  private static final Comparator<ServiceEndpoint> ORDER =
      Comparator.comparing(ServiceEndpoint::address).thenComparing(ServiceEndpoint::port);

  private static final Pattern ID = Pattern.compile("[a-z0-9/-]+");

  public ServicePortInfo {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(UserText.quote(id) + " is not a valid Service port name");
    }
    clusterAddresses.forEach(IpAddressParser::require);
    externalAddresses.forEach(IpAddressParser::require);
    clusterAddresses = List.copyOf(clusterAddresses);
    externalAddresses = List.copyOf(externalAddresses);
    endpoints = endpoints.stream().sorted(ORDER).toList();
  }

  /** Returns the IP family of its addresses. */
  public IpFamily family() {
    return clusterAddresses.isEmpty() ? IpFamily.IPV4 : IpFamily.of(clusterAddresses.getFirst());
  }

  /** Returns a copy with only the matching externalIPs and load balancer IPs. */
  public ServicePortInfo filterAddresses(
      Predicate<String> external, Predicate<String> loadBalancerFilter) {
    return new ServicePortInfo(
        id,
        protocol,
        clusterAddresses,
        externalAddresses.stream().filter(external).toList(),
        new LoadBalancerInfo(
            loadBalancer.addresses().stream().filter(loadBalancerFilter).toList(),
            loadBalancer.sourceRanges()),
        port,
        nodePort,
        policy,
        endpoints);
  }

  /** Returns a copy without session affinity, for a relay that implements affinity itself. */
  ServicePortInfo withoutAffinity() {
    return new ServicePortInfo(
        id,
        protocol,
        clusterAddresses,
        externalAddresses,
        loadBalancer,
        port,
        nodePort,
        new TrafficPolicy(policy.internalLocal(), policy.externalLocal(), 0),
        endpoints);
  }

  /** Returns the endpoints on any node that get new connections. */
  public List<ServiceEndpoint> clusterEndpoints() {
    return usable(endpoint -> !endpoint.excludedByHints());
  }

  /** Returns the endpoints on this node that get new connections. */
  public List<ServiceEndpoint> localEndpoints() {
    return usable(ServiceEndpoint::local);
  }

  /** Returns the endpoints for connections to the ClusterIP. */
  public List<ServiceEndpoint> internalEndpoints() {
    return policy.internalLocal() ? localEndpoints() : clusterEndpoints();
  }

  /** Returns the ready endpoints, or else the terminating ones that still serve (KEP-1669). */
  private List<ServiceEndpoint> usable(Predicate<ServiceEndpoint> filter) {
    List<ServiceEndpoint> ready =
        endpoints.stream().filter(filter).filter(ServiceEndpoint::ready).toList();
    return ready.isEmpty()
        ? endpoints.stream().filter(filter).filter(ServiceEndpoint::isServingTerminating).toList()
        : ready;
  }
}
