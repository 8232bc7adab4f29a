package kontiki.node.proxy;

import static kontiki.node.proxy.ServiceTranslator.list;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * Elects the node that announces each LoadBalancer Service IP on the node network. Every proxy
 * computes the same result independently: a ready node, and with externalTrafficPolicy Local one
 * that has a ready endpoint. Pure.
 */
public final class LoadBalancerAnnouncements {
  /** Marks Services with an IP from the built-in pool. Other load balancers announce their own. */
  private static final String FROM_POOL = "kontiki.io/AddressFromPool";

  static final String EXCLUDE_LABEL = "node.kubernetes.io/exclude-from-external-load-balancers";

  private LoadBalancerAnnouncements() {}

  /** Returns the IPs that {@code node} announces. */
  static SortedSet<String> of(
      Collection<Service> services,
      Collection<EndpointSlice> slices,
      Collection<Node> nodes,
      String node) {
    Set<String> eligible = eligible(nodes);
    SortedSet<String> addresses = new TreeSet<>();
    Map<String, List<EndpointSlice>> byService = ProxyObjectReader.byService(slices);
    for (Service service : services) {
      for (String address : poolAddresses(service)) {
        List<EndpointSlice> own = byService.getOrDefault(Store.key(service), List.of());
        if (isElected(node, address, candidates(service, own, eligible))) {
          addresses.add(address);
        }
      }
    }
    return addresses;
  }

  /**
   * Returns the nodes at which traffic for a load balancer address can arrive: one if the address
   * is from the pool.
   */
  public static List<String> receivers(
      Service service, List<EndpointSlice> slices, Collection<Node> nodes, String address) {
    Set<String> candidates = candidates(service, slices, eligible(nodes));
    boolean isAnnounced = poolAddresses(service).contains(address);
    return candidates.stream()
        .filter(node -> !isAnnounced || isElected(node, address, candidates))
        .sorted()
        .toList();
  }

  private static Set<String> eligible(Collection<Node> nodes) {
    return nodes.stream()
        .filter(LoadBalancerAnnouncements::isEligible)
        .map(one -> one.getMetadata().getName())
        .collect(Collectors.toSet());
  }

  private static Set<String> candidates(
      Service service, List<EndpointSlice> slices, Set<String> eligible) {
    Set<String> preferred =
        "Local".equals(service.getSpec().getExternalTrafficPolicy())
            ? nodesWithEndpoints(slices, eligible)
            : eligible;
    return preferred.isEmpty() ? eligible : preferred;
  }

  static boolean isEligible(Node node) {
    return !LabelSelectors.labels(node).containsKey(EXCLUDE_LABEL)
        && node.getStatus() != null
        && list(node.getStatus().getConditions()).stream()
            .anyMatch(LoadBalancerAnnouncements::isReady);
  }

  private static boolean isReady(NodeCondition condition) {
    return "Ready".equals(condition.getType()) && "True".equals(condition.getStatus());
  }

  /** Returns the IPs that the load balancer controller has assigned to a Service. */
  static List<String> poolAddresses(Service service) {
    if (service.getStatus() == null
        || service.getStatus().getLoadBalancer() == null
        || list(service.getStatus().getConditions()).stream()
            .noneMatch(one -> FROM_POOL.equals(one.getType()))) {
      return List.of();
    }
    return list(service.getStatus().getLoadBalancer().getIngress()).stream()
        .flatMap(ingress -> IpAddressParser.parseUnicast(ingress.getIp()).stream())
        .toList();
  }

  private static Set<String> nodesWithEndpoints(List<EndpointSlice> slices, Set<String> eligible) {
    return slices.stream()
        .flatMap(slice -> list(slice.getEndpoints()).stream())
        .filter(endpoint ->
            endpoint.getConditions() == null
                || !Boolean.FALSE.equals(endpoint.getConditions().getReady()))
        .flatMap((Endpoint endpoint) -> Stream.ofNullable(endpoint.getNodeName()))
        .filter(eligible::contains)
        .collect(Collectors.toSet());
  }

  /**
   * The node with the highest hash wins, so that removing a node moves only that node's IPs. Most
   * nodes find a higher one after a few hashes.
   */
  private static boolean isElected(String node, String address, Set<String> candidates) {
    String own = Sha256.hex(address + "/" + node);
    return candidates.contains(node)
        && candidates.stream()
            .allMatch(other -> Sha256.hex(address + "/" + other).compareTo(own) <= 0);
  }
}
