package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.network.ConflictAgeOrder;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * Decides which externalIPs and load balancer IPs Services may use, in every proxy mode.
 *
 * <p>No Service gets the address of a pod, a ClusterIP, DNS, the API server or the gateway, or a
 * system port of a node. An address that one namespace holds through a more trusted {@link Source}
 * is denied to other namespaces. Otherwise the oldest Service gets each port of an address. Pure;
 * each instance is used once.
 */
final class ProxyExternalIpValidator {
  /** The Node annotation that lists the namespaces whose Services may use the node's addresses. */
  static final String ALLOWED_NAMESPACES_ANNOTATION = "kontiki.io/external-ip-namespaces";

  /** SSH, DNS, the gateway, etcd, the API server, tunnels and the node's components. */
  private static final Set<Integer> SYSTEM_PORTS =
      Set.of(
          22, 53, 80, 443, 2379, 2380, 2381, 2382, 2383, 2384, 6443, 8472, 10250, 10254, 10256,
          10257, 10259, 51820);

  private static final String API_SERVER = "default/kubernetes";

  /** A headless Service whose externalIPs are the virtual IPs of the gateway. */
  private static final String GATEWAY = "kube-system/kontiki-gateway";

  /** Where an address comes from, the most trusted first. */
  private enum Source {
    POOL,
    STATUS,
    EXTERNAL_IP
  }

  private record Claim(Service service, ServicePortInfo port, String address, Source source) {
    String namespace() {
      return service.getMetadata().getNamespace();
    }

    Key key() {
      return new Key(port.id(), address, source == Source.EXTERNAL_IP);
    }
  }

  private record Key(String portId, String address, boolean isExternalIp) {}

  private record Frontend(String address, Protocol protocol, int port) {}

  /** The namespaces that claim an address through its most trusted source. */
  private record Holders(Source source, Set<String> namespaces) {}

  private final List<Cidr> reserved;
  private final List<ProxySkippedObjectWarning> problems;
  private final Set<String> clusterIps = new HashSet<>();
  private final Set<String> gatewayIps = new HashSet<>();
  private final Set<Frontend> nodePorts = new HashSet<>();
  private final Map<String, Integer> apiServerPorts = new HashMap<>();
  private final Map<String, List<Node>> nodes = new HashMap<>();
  private final Map<String, Holders> holders = new HashMap<>();
  private final Map<Frontend, Service> owners = new HashMap<>();
  private final Set<Key> rejectedKeys = new HashSet<>();
  private final Set<String> poolAddresses = new HashSet<>();

  /** Validates all Services, and adds a problem for each one that loses an address. */
  ProxyExternalIpValidator(
      List<TranslatedService> services,
      Collection<Node> allNodes,
      List<ClusterCidrs> ranges,
      List<ProxySkippedObjectWarning> problems) {
    this.reserved = ClusterCidrs.reserved(ranges);
    this.problems = problems;
    List<Claim> claims = new ArrayList<>();
    services.forEach(service -> addClaims(service, claims));
    if (services.stream().anyMatch(one -> ProxyInformers.isLoadBalancer(one.service()))
        || !claims.isEmpty()) {
      services.forEach(this::reserve);
      allNodes.forEach(this::reserve);
      claims.sort(
          Comparator.comparing(Claim::source)
              .thenComparing(Claim::service, ConflictAgeOrder.OLDEST_FIRST));
      claims.forEach(this::decide);
      services.forEach(one -> addPoolAddresses(one.service()));
    }
  }

  /** Returns the plan without its rejected addresses. */
  ServicePlan allowed(ServicePlan plan) {
    if (rejectedKeys.isEmpty()) {
      return plan;
    }
    ServicePortInfo port = plan.service();
    Predicate<String> external =
        address -> !rejectedKeys.contains(new Key(port.id(), address, true));
    Predicate<String> loadBalancer =
        address -> !rejectedKeys.contains(new Key(port.id(), address, false));
    return port.externalAddresses().stream().allMatch(external)
            && port.loadBalancer().addresses().stream().allMatch(loadBalancer)
        ? plan
        : ServicePlan.of(port.filterAddresses(external, loadBalancer));
  }

  /** Returns the IPs from the load balancer pool that a node may announce. */
  Set<String> poolAddresses() {
    return poolAddresses;
  }

  static ProxySkippedObjectWarning rejected(Service service, String subject, String reason) {
    return new ProxySkippedObjectWarning(
        service, "AddressRejected", subject + " is not used: " + reason);
  }

  private static void addClaims(TranslatedService translated, List<Claim> claims) {
    Service service = translated.service();
    Source status =
        LoadBalancerAnnouncements.poolAddresses(service).isEmpty() ? Source.STATUS : Source.POOL;
    for (ServicePlan plan : translated.plans()) {
      ServicePortInfo port = plan.service();
      for (String address : port.loadBalancer().addresses()) {
        claims.add(new Claim(service, port, address, status));
      }
      for (String address : port.externalAddresses()) {
        claims.add(new Claim(service, port, address, Source.EXTERNAL_IP));
      }
    }
  }

  private void reserve(TranslatedService service) {
    if (Store.key(service.service()).equals(GATEWAY) && service.plans().isEmpty()) {
      ServiceTranslator.list(service.service().getSpec().getExternalIPs())
          .forEach(address -> IpAddressParser.parse(address).ifPresent(gatewayIps::add));
    }
    for (ServicePlan plan : service.plans()) {
      ServicePortInfo port = plan.service();
      clusterIps.addAll(port.clusterAddresses());
      nodePorts.add(new Frontend("", port.protocol(), port.nodePort()));
      if (port.id().startsWith(API_SERVER + "/")) {
        port.endpoints().forEach(one -> apiServerPorts.put(one.address(), one.port()));
      }
    }
  }

  private void reserve(Node node) {
    for (NodeAddress claim : NodeNetworkConflictResolver.claims(node).addresses()) {
      IpAddressParser.parse(claim.getAddress())
          .ifPresent(address -> nodes.computeIfAbsent(address, _ -> new ArrayList<>()).add(node));
    }
  }

  private void addPoolAddresses(Service service) {
    LoadBalancerAnnouncements.poolAddresses(service).stream()
        .filter(address -> reserved(service, address, 0, Source.POOL).isEmpty())
        .filter(address -> !nodes.containsKey(address) || isOlderThanNodes(service, address))
        .forEach(poolAddresses::add);
  }

  private void decide(Claim claim) {
    Frontend frontend = new Frontend(claim.address(), claim.port().protocol(), claim.port().port());
    Service owner = owners.get(frontend);
    Optional<String> conflict =
        reserved(claim.service(), claim.address(), frontend.port(), claim.source())
            .or(() -> conflict(claim));
    if (conflict.isEmpty() && owner == null) {
      owners.put(frontend, claim.service());
      Holders best =
          holders.computeIfAbsent(
              claim.address(), _ -> new Holders(claim.source(), new HashSet<>()));
      if (best.source() == claim.source()) {
        best.namespaces().add(claim.namespace());
      }
      return;
    }
    rejectedKeys.add(claim.key());
    // A Service may list its own load balancer address among its externalIPs.
    if (owner == null || !Store.key(owner).equals(Store.key(claim.service()))) {
      String reason = conflict.orElse("another Service uses port " + frontend.port() + " on it");
      problems.add(rejected(claim.service(), "address " + claim.address(), reason));
    }
  }

  private Optional<String> reserved(Service service, String address, int port, Source source) {
    if (clusterIps.contains(address)
        || reserved.stream().anyMatch(cidr -> cidr.contains(address))) {
      return Optional.of("it is reserved for pods, ClusterIPs or DNS");
    }
    if (gatewayIps.contains(address)) {
      return Optional.of("it is the gateway's virtual IP");
    }
    List<Node> hosts = nodes.getOrDefault(address, List.of());
    if (hosts.isEmpty()) {
      return apiServerPorts.containsKey(address)
          ? Optional.of("it belongs to the API server")
          : Optional.empty();
    }
    String namespace = service.getMetadata().getNamespace();
    return (source == Source.POOL
            ? isOlderThanNodes(service, address)
            : hosts.stream().allMatch(node -> allows(node, namespace, port)))
        ? Optional.empty()
        : Optional.of(
            "it belongs to a node; an administrator can list this namespace in the Node annotation "
                + ALLOWED_NAMESPACES_ANNOTATION);
  }

  /** If the Service is older, {@link NodeNetworkConflictResolver} rejects the node's claim. */
  private boolean isOlderThanNodes(Service service, String address) {
    return nodes.getOrDefault(address, List.of()).stream()
        .allMatch(node -> ConflictAgeOrder.OLDEST_FIRST.compare(service, node) < 0);
  }

  private Optional<String> conflict(Claim claim) {
    Holders best = holders.get(claim.address());
    if (best != null
        && best.source() != claim.source()
        && !best.namespaces().contains(claim.namespace())) {
      return Optional.of("it is the load balancer address of another namespace");
    }
    ServicePortInfo port = claim.port();
    if (apiServerPorts.getOrDefault(claim.address(), 0) == port.port()) {
      return Optional.of("the API server uses port " + port.port() + " on it");
    }
    boolean isNodePort =
        nodes.containsKey(claim.address())
            && port.port() != port.nodePort()
            && nodePorts.contains(new Frontend("", port.protocol(), port.port()));
    return isNodePort
        ? Optional.of("port " + port.port() + " is a node port on it")
        : Optional.empty();
  }

  /** Returns the value of a Node's {@link #ALLOWED_NAMESPACES_ANNOTATION}. */
  static String allowedNamespaces(Node node) {
    return node.getMetadata().getAnnotations().getOrDefault(ALLOWED_NAMESPACES_ANNOTATION, "");
  }

  private static boolean allows(Node node, String namespace, int port) {
    return allowedNamespaces(node).isBlank()
        ? !SYSTEM_PORTS.contains(port)
        : Stream.of(allowedNamespaces(node).split(","))
            .map(String::strip)
            .anyMatch(namespace::equals);
  }
}
