package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.TunnelKeys;
import kontiki.node.proxy.peers.Peer;
import kontiki.node.proxy.rules.Balancer;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;

/**
 * Reads the API's objects into what the rules and the network are computed from. Pure; objects are
 * never changed.
 */
final class ClusterView {

  private static final String SERVICE_NAME = "kubernetes.io/service-name";
  private static final String OTHER_PROXY = "service.kubernetes.io/service-proxy-name";

  /** What the API assumes where clientIP.timeoutSeconds is absent. */
  private static final int DEFAULT_AFFINITY_SECONDS = 10_800;

  private ClusterView() {}

  /** Every service port that this proxy serves, with its endpoints as seen from {@code node}. */
  static List<ServicePort> servicePorts(
      Collection<Service> services, Collection<EndpointSlice> slices, String node) {
    Map<String, List<EndpointSlice>> byService = byService(slices);
    List<ServicePort> ports = new ArrayList<>();
    for (Service service : services) {
      String key = service.getMetadata().getNamespace() + "/" + service.getMetadata().getName();
      ports.addAll(
          servicePorts(service, byService.getOrDefault(key, List.of()), new Viewpoint(node, "")));
    }
    return List.copyOf(ports);
  }

  /** The same for one service and its own slices; none if this proxy does not serve it. */
  static List<ServicePort> servicePorts(
      Service service, List<EndpointSlice> slices, Viewpoint node) {
    List<ServicePort> ports = new ArrayList<>();
    if (isServed(service)) {
      addPorts(ports, service, slices, node);
    }
    return ports;
  }

  /** The slices of each service, by its namespace and name. */
  static Map<String, List<EndpointSlice>> byService(Collection<EndpointSlice> slices) {
    Map<String, List<EndpointSlice>> byService = new HashMap<>();
    for (EndpointSlice slice : slices) {
      serviceOf(slice)
          .forEach(key -> byService.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(slice));
    }
    return byService;
  }

  /** The key of the service that a slice has addresses for, if there is one. */
  static List<String> serviceOf(EndpointSlice slice) {
    String service = labels(slice.getMetadata().getLabels()).get(SERVICE_NAME);
    return service == null || "FQDN".equals(slice.getAddressType())
        ? List.of()
        : List.of(slice.getMetadata().getNamespace() + "/" + service);
  }

  private static Map<String, String> labels(@Nullable Map<String, String> labels) {
    return labels == null ? Map.of() : labels;
  }

  private static boolean isServed(Service service) {
    ServiceSpec spec = service.getSpec();
    return spec != null
        && !"ExternalName".equals(spec.getType())
        && spec.getClusterIP() != null
        && !spec.getClusterIP().isEmpty()
        && !"None".equals(spec.getClusterIP())
        && !labels(service.getMetadata().getLabels()).containsKey(OTHER_PROXY);
  }

  private static void addPorts(
      List<ServicePort> ports, Service service, List<EndpointSlice> slices, Viewpoint node) {
    ServiceSpec spec = service.getSpec();
    List<String> clusterAddresses =
        list(spec.getClusterIPs()).isEmpty()
            ? List.of(spec.getClusterIP())
            : list(spec.getClusterIPs());
    for (IpFamily family : IpFamily.values()) {
      List<String> own = family.among(clusterAddresses);
      if (!own.isEmpty()) {
        List<EndpointSlice> behind =
            slices.stream().filter(one -> family.word().equals(one.getAddressType())).toList();
        addPorts(ports, service, own, behind, node);
      }
    }
  }

  private static void addPorts(
      List<ServicePort> ports,
      Service service,
      List<String> clusterAddresses,
      List<EndpointSlice> slices,
      Viewpoint node) {
    ServiceSpec spec = service.getSpec();
    IpFamily family = IpFamily.of(clusterAddresses.getFirst());
    List<String> sources = list(spec.getLoadBalancerSourceRanges());
    // Who names only the other family means nobody of this one.
    boolean isShut = !sources.isEmpty() && family.among(sources).isEmpty();
    Balancer balancer =
        new Balancer(
            isShut ? List.of() : family.among(balancerAddresses(service)), family.among(sources));
    for (io.fabric8.kubernetes.api.model.ServicePort port : list(spec.getPorts())) {
      Protocol protocol = protocol(port.getProtocol());
      String name = Objects.requireNonNullElse(port.getName(), "");
      String id =
          String.join(
              "/",
              service.getMetadata().getNamespace(),
              service.getMetadata().getName(),
              protocol.word(),
              name);
      ports.add(
          new ServicePort(
              id,
              protocol,
              clusterAddresses,
              family.among(list(spec.getExternalIPs())),
              balancer,
              port.getPort(),
              port.getNodePort() == null ? 0 : port.getNodePort(),
              "Local".equals(spec.getInternalTrafficPolicy()),
              "Local".equals(spec.getExternalTrafficPolicy()),
              affinitySeconds(spec),
              endpoints(slices, name, protocol, node)));
    }
  }

  private static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static List<String> balancerAddresses(Service service) {
    if (service.getStatus() == null || service.getStatus().getLoadBalancer() == null) {
      return List.of();
    }
    return list(service.getStatus().getLoadBalancer().getIngress()).stream()
        .filter(ingress -> !"Proxy".equals(ingress.getIpMode()))
        .flatMap(ingress -> Stream.ofNullable(ingress.getIp()))
        .toList();
  }

  private static int affinitySeconds(ServiceSpec spec) {
    if (!"ClientIP".equals(spec.getSessionAffinity())) {
      return 0;
    }
    return spec.getSessionAffinityConfig() == null
            || spec.getSessionAffinityConfig().getClientIP() == null
            || spec.getSessionAffinityConfig().getClientIP().getTimeoutSeconds() == null
        ? DEFAULT_AFFINITY_SECONDS
        : spec.getSessionAffinityConfig().getClientIP().getTimeoutSeconds();
  }

  private static Protocol protocol(@Nullable String name) {
    return name == null ? Protocol.TCP : Protocol.valueOf(name);
  }

  private static List<Endpoint> endpoints(
      List<EndpointSlice> slices, String portName, Protocol protocol, Viewpoint node) {
    Map<Endpoint, EndpointHints> endpoints = new LinkedHashMap<>();
    for (EndpointSlice slice : slices) {
      for (EndpointPort port : list(slice.getPorts())) {
        boolean same =
            portName.equals(Objects.requireNonNullElse(port.getName(), ""))
                && protocol == protocol(port.getProtocol())
                && port.getPort() != null;
        if (same) {
          for (var endpoint : list(slice.getEndpoints())) {
            list(endpoint.getAddresses()).stream()
                .limit(1)
                .forEach(address ->
                    endpoints.put(
                        endpoint(
                            address,
                            port.getPort(),
                            node.node().equals(endpoint.getNodeName()),
                            endpoint.getConditions()),
                        Objects.requireNonNullElseGet(endpoint.getHints(), EndpointHints::new)));
          }
        }
      }
    }
    return node.following(endpoints);
  }

  /** Absent conditions mean what discovery.k8s.io/v1 says: ready, serving as ready, not ending. */
  private static Endpoint endpoint(
      String address, int port, boolean local, @Nullable EndpointConditions conditions) {
    boolean ready = conditions == null || isTrue(conditions.getReady(), true);
    boolean serving = conditions == null ? ready : isTrue(conditions.getServing(), ready);
    boolean terminating = conditions != null && isTrue(conditions.getTerminating(), false);
    return new Endpoint(address, port, local, ready, serving, terminating);
  }

  private static boolean isTrue(@Nullable Boolean value, boolean otherwise) {
    return value == null ? otherwise : value;
  }

  /** The nodes as the pod network sees them. */
  static List<NodeNetwork> nodes(Collection<Node> nodes) {
    return nodes.stream().map(ClusterView::network).toList();
  }

  /** The nodes as they find each other: those that have an address yet. */
  static List<Peer> peers(Collection<Node> nodes) {
    return nodes(nodes).stream()
        .flatMap(node ->
            node.addresses().stream().limit(1).map(address -> new Peer(node.name(), address)))
        .toList();
  }

  /** The zone of a node; empty if it is in none. */
  static String zone(Node node) {
    return labels(node.getMetadata().getLabels()).getOrDefault("topology.kubernetes.io/zone", "");
  }

  static NodeNetwork network(Node node) {
    List<String> ranges =
        node.getSpec() == null
            ? List.of()
            : Stream.concat(
                    Stream.ofNullable(node.getSpec().getPodCIDR()),
                    list(node.getSpec().getPodCIDRs()).stream())
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
    List<String> addresses =
        node.getStatus() == null
            ? List.of()
            : list(node.getStatus().getAddresses()).stream()
                .filter(one -> "InternalIP".equals(one.getType()))
                .map(NodeAddress::getAddress)
                .toList();
    String key =
        labels(node.getMetadata().getAnnotations()).getOrDefault(TunnelKeys.ANNOTATION, "");
    return new NodeNetwork(node.getMetadata().getName(), ranges, addresses, key);
  }
}
