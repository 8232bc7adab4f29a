package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.LoadBalancerAnnouncements;
import kontiki.node.proxy.ServicePlanner;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.rules.ServiceForwarding;
import kontiki.node.proxy.rules.ServiceForwarding.Origin;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * Follows a connection through the plans that the proxy computes for a Service. Not thread-safe.
 */
record ServiceCheck(ClusterNetwork network, Protocol protocol, EndpointCheck endpoints) {
  /**
   * For a connection that can arrive at any node: how many nodes with endpoints are checked, and
   * how many without.
   */
  private static final int MAX_ENTRY_NODES = 10;

  /** An address of a Service port. A node port has the address of a node. */
  private record Frontend(Service service, ServicePort port, String address, boolean isNodePort) {
    int number() {
      return isNodePort ? port.getNodePort() : port.getPort();
    }

    boolean isClusterIp() {
      return clusterIps(service).contains(address);
    }
  }

  static List<String> clusterIps(Service service) {
    return parse(
        Stream.concat(
            Stream.ofNullable(service.getSpec().getClusterIP()),
            service.getSpec().getClusterIPs().stream()));
  }

  private static Stream<LoadBalancerIngress> loadBalancers(Service service) {
    return Stream.ofNullable(service.getStatus())
        .flatMap(status -> Stream.ofNullable(status.getLoadBalancer()))
        .flatMap(status -> status.getIngress().stream());
  }

  private static List<String> externalAddresses(Service service) {
    return parse(
        Stream.concat(
            loadBalancers(service)
                .filter(one -> !"Proxy".equals(one.getIpMode()))
                .map(LoadBalancerIngress::getIp),
            service.getSpec().getExternalIPs().stream()));
  }

  private static List<String> parse(Stream<String> texts) {
    return texts.flatMap(text -> IpAddressParser.parse(text).stream()).distinct().toList();
  }

  Stream<ServicePort> ports(Service service) {
    return service.getSpec().getPorts().stream()
        .filter(port -> Protocol.of(port.getProtocol()) == protocol);
  }

  /** Continues with the port that has a number or name, or for "0" with the only port. */
  Trace withPort(Service service, String wanted, Function<ServicePort, Trace> next) {
    List<ServicePort> found =
        ports(service)
            .filter(port ->
                wanted.equals("0")
                    || wanted.equals(port.getName())
                    || wanted.equals(port.getPort().toString()))
            .toList();
    String all =
        Trace.join(
            service.getSpec().getPorts().stream()
                .map(port -> port.getPort() + "/" + Protocol.of(port.getProtocol())));
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "Service %s has the ports %s: add :PORT to the destination"
              .formatted(Store.key(service), all));
    }
    if (found.isEmpty()) {
      String fix =
          ports(service)
              .filter(port ->
                  port.getTargetPort() != null
                      && wanted.equals(String.valueOf(port.getTargetPort().getValue())))
              .findFirst()
              .map(port -> "Use port %d. %s is its targetPort.".formatted(port.getPort(), wanted))
              .orElse("Use one of these, or add the port to the Service.");
      return Trace.blocked(
              Stage.SERVICE,
              "Service %s has no %s port%s. Its ports: %s."
                  .formatted(
                      Store.key(service), protocol, wanted.equals("0") ? "" : " " + wanted, all),
              fix)
          .about(service);
    }
    return Trace.attempt(Stage.ENDPOINTS, () -> next.apply(found.getFirst()));
  }

  /** Follows a connection to a ClusterIP, an external IP or a load balancer address. */
  Trace toAddress(Client client, Service service, String address, int number) {
    return withPort(
        service,
        Integer.toString(number),
        port -> {
          Frontend frontend = new Frontend(service, port, address, false);
          if (client.type() != Client.Type.EXTERNAL) {
            return forward(client, frontend);
          }
          if (frontend.isClusterIp()) {
            return notExposed(service);
          }
          List<String> nodes =
              network
                  .nodeAt(address)
                  .map(List::of)
                  .orElseGet(() ->
                      LoadBalancerAnnouncements.receivers(
                          service, network.slices(service), network.nodes(), address));
          return atNodes(service, nodes, node -> forward(client.via(node, false), frontend));
        });
  }

  /**
   * Follows a connection from outside to the external address of a Service, or else to its node
   * port.
   */
  Trace fromOutside(Client client, Service service, int number) {
    Trace trace = toExposedPort(client, service, number);
    // Whatever the nodes or a load balancer do, they need an endpoint.
    return trace.result() == Trace.Result.UNKNOWN
            && !isOfAnotherProxy(service)
            && !hasEndpoints(service)
        ? trace.and(endpoints.noEndpoints(service, Optional.empty()))
        : trace;
  }

  private Trace toExposedPort(Client client, Service service, int number) {
    if (!externalAddresses(service).isEmpty()) {
      return client.connect(
          externalAddresses(service), address -> toAddress(client, service, address, number));
    }
    boolean isLoadBalancer = "LoadBalancer".equals(service.getSpec().getType());
    Optional<ServicePort> byNodePort = nodePort(service, number);
    if (isLoadBalancer && byNodePort.isEmpty()) {
      return (loadBalancers(service).findAny().isPresent()
              ? Trace.unknown(
                  Stage.SERVICE,
                  "Not checked: the external load balancer of Service " + Store.key(service) + ".",
                  "Check the rest of the path by giving the node port.")
              : Trace.blocked(
                  Stage.SERVICE,
                  "Service " + Store.key(service) + " has no load balancer address.",
                  "See its events. The cluster needs a --load-balancer-pool with a free address, or"
                      + " a cloud's load balancer."))
          .about(service);
    }
    if (!isLoadBalancer && !"NodePort".equals(service.getSpec().getType())) {
      return notExposed(service);
    }
    return withPort(
        service,
        byNodePort.map(ServicePort::getPort).orElse(number).toString(),
        port ->
            client.connect(
                clusterIps(service),
                clusterIp ->
                    atNodes(
                        service,
                        network.nodes().stream().map(node -> node.getMetadata().getName()).toList(),
                        node ->
                            forward(
                                client.via(node, false),
                                new Frontend(
                                    service,
                                    port,
                                    network.nodeAddress(node, IpFamily.of(clusterIp)),
                                    true)))));
  }

  private static Trace notExposed(Service service) {
    return Trace.blocked(
            Stage.SERVICE,
            "The ClusterIP and the name of Service %s work only inside the cluster."
                .formatted(Store.key(service)),
            "Use an Ingress, or a Service of type LoadBalancer or NodePort.")
        .about(service);
  }

  private Optional<ServicePort> nodePort(Service service, int number) {
    return ports(service).filter(port -> Objects.equals(port.getNodePort(), number)).findFirst();
  }

  /** Returns empty if no Service has the node port. The client has arrived at the node. */
  Optional<Trace> toNodePort(Client client, String address, int number) {
    return network.reader().list(Service.class, ClusterReader.ALL).stream()
        .flatMap(service ->
            nodePort(service, number)
                .map(port -> new Frontend(service, port, address, true))
                .stream())
        .findFirst()
        .map(frontend -> forward(client, frontend));
  }

  /** Returns the Service that gets an address and port, or else one that has the address. */
  Optional<Service> at(String address, int port) {
    List<Service> claimants = claimants(address);
    if (claimants.size() < 2 && network.nodeAt(address).isEmpty()) {
      return claimants.stream().findFirst();
    }
    return new ServicePlanner("", List.of())
        .plans(claimants, List.of(), network.nodes()).result().stream()
            .filter(plan ->
                plan.service().protocol() == protocol
                    && ServiceForwarding.of(plan, Optional.of(address), port, Origin.POD, address)
                        .isPresent())
            .flatMap(plan -> claimants.stream().filter(service -> isOf(plan, service)))
            .findFirst()
            .or(() ->
                claimants.stream().findFirst().filter(_ -> network.nodeAt(address).isEmpty()));
  }

  private List<Service> claimants(String address) {
    return network.reader().list(Service.class, ClusterReader.ALL).stream()
        .filter(service ->
            clusterIps(service).contains(address) || externalAddresses(service).contains(address))
        .toList();
  }

  private static boolean isOf(ServicePlan plan, Service service) {
    return plan.service().id().startsWith(Store.key(service) + "/");
  }

  private Trace atNodes(Service service, List<String> nodes, Function<String, Trace> follow) {
    if (nodes.isEmpty()) {
      return Trace.blocked(
              Stage.SERVICE,
              "No ready node accepts external traffic.",
              "Find the cause with: kontiki ctl problems")
          .about(service);
    }
    Set<String> withEndpoints =
        network.slices(service).stream()
            .flatMap(ServiceCheck::endpointsOf)
            .map(Endpoint::getNodeName)
            .collect(Collectors.toSet());
    return Trace.ofAlternatives(
        Stream.of(true, false)
            .flatMap(has ->
                nodes.stream()
                    .filter(node -> withEndpoints.contains(node) == has)
                    .limit(MAX_ENTRY_NODES))
            .map(follow)
            .toList());
  }

  private static Stream<Endpoint> endpointsOf(EndpointSlice slice) {
    return Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream);
  }

  /** Returns whether the proxy has an endpoint for any port of this protocol. */
  boolean hasEndpoints(Service service) {
    return new ServicePlanner("", List.of())
        .plans(List.of(service), network.slices(service), List.of()).result().stream()
            .anyMatch(plan -> plan.service().protocol() == protocol && !plan.cluster().isEmpty());
  }

  private ServiceProxyInputResult<List<ServicePlan>> plans(String node, Frontend frontend) {
    List<EndpointSlice> slices = network.slices(frontend.service());
    ServicePlanner planner = new ServicePlanner(node, List.of());
    if (slices.stream()
        .flatMap(ServiceCheck::endpointsOf)
        .anyMatch(endpoint -> endpoint.getHints() != null)) {
      planner.setZone(
          LabelSelectors.labels(network.node(node))
              .getOrDefault("topology.kubernetes.io/zone", ""));
    }
    return frontend.isNodePort() || frontend.isClusterIp()
        ? planner.plans(List.of(frontend.service()), slices, List.of())
        : planner.plans(claimants(frontend.address()), slices, network.nodes());
  }

  private Trace forward(Client client, Frontend frontend) {
    Service service = frontend.service();
    Origin origin =
        switch (client.type()) {
          case POD -> Origin.POD;
          case HOST_NETWORK, GATEWAY -> Origin.THIS_NODE;
          case EXTERNAL -> Origin.EXTERNAL;
        };
    Optional<String> address =
        frontend.isNodePort() ? Optional.empty() : Optional.of(frontend.address());
    ServiceProxyInputResult<List<ServicePlan>> plans = plans(client.node(), frontend);
    return plans.result().stream()
        .filter(plan ->
            isOf(plan, service)
                && plan.service().protocol() == protocol
                && plan.service().family() == IpFamily.of(frontend.address()))
        .flatMap(plan ->
            ServiceForwarding.of(
                plan, address, frontend.number(), origin, client.addressFor(frontend.address()))
                .stream())
        .findFirst()
        .map(forwarding -> follow(client, frontend, forwarding))
        .orElseGet(() -> notProxied(frontend, plans.problems()).about(service));
  }

  private static boolean isOfAnotherProxy(Service service) {
    return LabelSelectors.labels(service).containsKey("service.kubernetes.io/service-proxy-name");
  }

  private static Trace notProxied(Frontend frontend, List<ProxySkippedObjectWarning> problems) {
    String key = Store.key(frontend.service());
    if (isOfAnotherProxy(frontend.service())) {
      return Trace.unknown(
          Stage.SERVICE, "Not checked: another proxy implements Service " + key + ".", "");
    }
    String reason =
        problems.stream()
            .filter(problem -> Store.key(problem.object()).equals(key))
            .map(ProxySkippedObjectWarning::message)
            .findFirst()
            .orElse("it has no ClusterIP or no source range in that IP family");
    return Trace.blocked(
        Stage.SERVICE,
        "Service %s is not served at %s: %s.".formatted(key, frontend.address(), reason),
        "Correct the Service, or use another of its addresses.");
  }

  private Trace follow(Client client, Frontend frontend, ServiceForwarding forwarding) {
    Service service = frontend.service();
    String name = "Service " + Store.key(service);
    Trace accepted =
        Trace.passed(
                Stage.SERVICE,
                "%s accepts %s at %s."
                    .formatted(
                        name,
                        protocol,
                        frontend.isNodePort()
                            ? "node port " + frontend.number()
                            : IpAddresses.withPort(frontend.address(), frontend.number())))
            .about(service);
    String policy = frontend.isClusterIp() ? "internalTrafficPolicy" : "externalTrafficPolicy";
    return switch (forwarding.outcome()) {
      case FORWARDED ->
          accepted.and(
              endpoints.toEndpoints(
                  client.via(client.node(), forwarding.masquerades()),
                  service,
                  forwarding.endpoints().stream()
                      .map(one ->
                          new InetSocketAddress(InetAddress.ofLiteral(one.address()), one.port()))
                      .toList()));
      case NO_ENDPOINTS ->
          accepted.and(endpoints.noEndpoints(service, Optional.of(frontend.port())));
      case NO_LOCAL_ENDPOINTS ->
          accepted.and(
              Trace.blocked(
                      Stage.ENDPOINTS,
                      "%s has %s Local, and no ready endpoint on node %s."
                          .formatted(name, policy, client.node()),
                      "Set " + policy + " to Cluster, or run one of its pods on that node.")
                  .about(service));
      case SOURCE_NOT_ALLOWED ->
          Trace.blocked(
                  Stage.SERVICE,
                  "The source ranges of %s do not include %s."
                      .formatted(name, client.addressFor(frontend.address())),
                  "Add the client's CIDR to loadBalancerSourceRanges.")
              .about(service);
    };
  }
}
