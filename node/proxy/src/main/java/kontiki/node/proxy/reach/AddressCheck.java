package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import kontiki.node.proxy.reach.Destination.Host;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;

/** Follows a connection to the Service, pod or node that has an IP address. Not thread-safe. */
record AddressCheck(
    ClusterNetwork network,
    Protocol protocol,
    EndpointCheck endpoints,
    ServiceCheck services,
    BiFunction<Client, Host, Optional<Trace>> routes) {
  static int portOrOnly(int port, Stream<Integer> declared) {
    List<Integer> ports = port == 0 ? declared.distinct().toList() : List.of(port);
    if (ports.size() != 1) {
      throw new IllegalArgumentException("the destination needs a port: add :PORT, or give a URL");
    }
    return ports.getFirst();
  }

  Trace toPod(Client client, Pod pod, String address, int wanted) {
    int port =
        portOrOnly(
            wanted,
            ClusterNetwork.ports(pod)
                .filter(one -> Protocol.of(one.getProtocol()) == protocol)
                .map(ContainerPort::getContainerPort));
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      return endpoints
          .policies()
          .egress(client, address, port)
          .then(() -> endpoints.port(pod, address, port).about(pod));
    }
    return (client.pod().isPresent()
            ? Trace.EMPTY
            : Trace.unknown(
                Stage.ROUTE,
                "A client outside the cluster usually has no route to pod addresses.",
                "Use an Ingress, or a Service of type LoadBalancer or NodePort."))
        .and(endpoints.toAddress(client, address, port));
  }

  Trace toAddress(Client client, String address, Host host) {
    if (IpAddressParser.parseUnicast(address).isEmpty()) {
      return Trace.unknown(
          Stage.ROUTE,
          address
              + " is a loopback, link-local or multicast address, which is not routed to other"
              + " pods.",
          "Use the name of a Service.");
    }
    return Trace.attempt(
        Stage.SERVICE,
        () ->
            network.reader().list(Service.class, network.namespace()).stream()
                .filter(service -> ServiceCheck.clusterIps(service).contains(address))
                .findFirst()
                .map(service -> services.toAddress(client, service, address, host.port()))
                .or(() ->
                    network.podAt(address).map(pod -> toPod(client, pod, address, host.port())))
                .or(() ->
                    services
                        .at(address, host.port())
                        .map(service -> services.toAddress(client, service, address, host.port())))
                .orElseGet(() -> toOtherAddress(client, address, host)));
  }

  private Trace toOtherAddress(Client client, String address, Host host) {
    int port = portOrOnly(host.port(), Stream.empty());
    Optional<String> node = network.nodeAt(address);
    if (node.isPresent()) {
      return toNode(client, node.get(), address, host);
    }
    boolean isServiceAddress =
        network.reader().list(ServiceCIDR.class, ClusterReader.ALL).stream()
            .flatMap(one -> one.getSpec().getCidrs().stream())
            .flatMap(text -> IpAddressParser.parseCidr(text).stream())
            .anyMatch(cidr -> cidr.contains(address));
    return isServiceAddress
        ? Trace.blocked(
            Stage.SERVICE,
            "No Service has the ClusterIP " + address + ".",
            "A recreated Service gets a new address. Use its name.")
        : endpoints.toAddress(client, address, port);
  }

  /** To another node, a pod is an external client with its own node's address. */
  private Trace toNode(Client client, String node, String address, Host host) {
    boolean isLocal = client.node().equals(node);
    Client arrived =
        isLocal
            ? client
            : Client.external(List.of(sourceAddress(client, address))).via(node, false);
    Trace egress = endpoints.policies().egress(client, address, host.port());
    return services
        .toNodePort(arrived, address, host.port())
        .or(() -> toHostPort(arrived, address, host.port()))
        .map(rest -> isLocal ? rest : egress.then(() -> rest))
        .or(() -> routes.apply(client, host))
        .orElseGet(() ->
            egress.then(() ->
                Trace.unknown(
                    Stage.PORT,
                    "No Service or pod has %s port %d on node %s, so only a process of the node can accept the connection."
                        .formatted(protocol, host.port(), node),
                    "For a Service, use its nodePort.")));
  }

  private Optional<Trace> toHostPort(Client client, String address, int number) {
    return network.podsOn(client.node()).stream()
        .filter(pod -> !Pods.isFinished(pod))
        .flatMap(pod ->
            ClusterNetwork.ports(pod)
                .filter(port ->
                    Objects.equals(port.getHostPort(), number)
                        && Protocol.of(port.getProtocol()) == protocol)
                .filter(port ->
                    Set.of("", "0.0.0.0", "::", address)
                        .contains(Objects.requireNonNullElse(port.getHostIP(), "")))
                .flatMap(port ->
                    IpFamily.of(address).among(ClusterNetwork.addresses(pod)).stream()
                        .map(own ->
                            Trace.passed(
                                    Stage.ENDPOINTS,
                                    "Pod " + Store.key(pod) + " has the hostPort " + number + ".")
                                .about(pod)
                                .and(endpoints.toAddress(client, own, port.getContainerPort())))))
        .findFirst();
  }

  /** Returns the client address that a node sees at one of its own addresses. */
  String sourceAddress(Client client, String address) {
    return client.pod().isEmpty() || network.nodeAt(address).equals(Optional.of(client.node()))
        ? client.addressFor(address)
        : network.nodeAddress(client.node(), IpFamily.of(address));
  }
}
