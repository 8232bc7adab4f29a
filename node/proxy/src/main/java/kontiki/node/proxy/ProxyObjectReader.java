package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Extracts the values that the proxy needs from Services, EndpointSlices and Nodes. Pure; never
 * modifies an object.
 */
final class ProxyObjectReader {

  static final String ZONE_LABEL = "topology.kubernetes.io/zone";

  private static final String SERVICE_NAME = "kubernetes.io/service-name";

  private ProxyObjectReader() {}

  /** Returns every Service port this proxy handles, with its endpoints as seen from the node. */
  static List<ServicePortInfo> servicePorts(
      Collection<Service> services, Collection<EndpointSlice> slices, String node) {
    NodeTopology topology = new NodeTopology(node, "");
    return new PerServiceCache<>(
            (service, own) -> ServiceTranslator.translate(service, own, topology))
        .of(services, slices).stream()
            .flatMap(service -> service.plans().stream())
            .map(ServicePlan::service)
            .toList();
  }

  /** Returns the key of the Service that a slice holds IPs for, or an empty list. */
  static List<String> serviceKeys(EndpointSlice slice) {
    String service = LabelSelectors.labels(slice).get(SERVICE_NAME);
    return service == null || "FQDN".equals(slice.getAddressType())
        ? List.of()
        : List.of(slice.getMetadata().getNamespace() + "/" + service);
  }

  /** Groups slices by the key of their Service. */
  static Map<String, List<EndpointSlice>> byService(Collection<EndpointSlice> slices) {
    Map<String, List<EndpointSlice>> groups = new HashMap<>();
    for (EndpointSlice slice : slices) {
      serviceKeys(slice)
          .forEach(key -> groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(slice));
    }
    return groups;
  }

  /** Returns a peer for each node that already has an address. */
  static List<ConnectivityProbeTarget> peers(List<NodeNetwork> nodes) {
    return nodes.stream()
        .flatMap(node ->
            node.addresses().stream()
                .limit(1)
                .map(address -> new ConnectivityProbeTarget(node.name(), address)))
        .toList();
  }

  /** Returns a node's zone, or an empty string if it has none. */
  static String zone(Node node) {
    return LabelSelectors.labels(node).getOrDefault(ZONE_LABEL, "");
  }
}
