package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.node.proxy.reach.Destination.Host;
import kontiki.node.proxy.reach.Destination.Named;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.network.UserText;

/**
 * Follows a connection through the cluster's objects, and sends no packets. An instance reads each
 * object once. Not thread-safe.
 */
public final class ConnectionTracer {
  /** The source that stands for an arbitrary client on the internet. */
  public static final String OUTSIDE = "outside";

  private static final int MAX_CLIENTS = 10;

  /** Follows a request through Ingresses and Gateways, which this module does not know. */
  public interface HttpRoutes {
    /** Returns empty if no Ingress, Gateway or route has the host. */
    Optional<Trace> follow(ConnectionTracer tracer, Client client, Host url);
  }

  private final ClusterNetwork network;
  private final Protocol protocol;
  private final HttpRoutes routes;
  private final EndpointCheck endpoints;
  private final ServiceCheck services;
  private final AddressCheck addresses;
  private final DnsCheck dns;

  /**
   * Creates a tracer.
   *
   * @param namespace for objects that are named without one
   * @param nodesServeDns whether nodes serve DNS while the Service kube-dns has no endpoints, as
   *     Kontiki's do
   */
  public ConnectionTracer(
      ClusterReader reader,
      String namespace,
      Protocol protocol,
      boolean nodesServeDns,
      HttpRoutes routes) {
    if (!Names.dnsLabel(namespace).isEmpty()) {
      throw new IllegalArgumentException(UserText.quote(namespace) + " is not a valid namespace");
    }
    this.network = new ClusterNetwork(reader, namespace);
    this.protocol = protocol;
    this.routes = routes;
    this.endpoints = new EndpointCheck(network, protocol);
    this.services = new ServiceCheck(network, protocol, endpoints);
    this.dns = new DnsCheck(network, nodesServeDns);
    this.addresses = new AddressCheck(network, protocol, endpoints, services, this::toRoute);
  }

  /**
   * Follows a connection.
   *
   * @param from {@link #OUTSIDE}, the IP address of an external client, a pod's name, or {@code
   *     [NAMESPACE/]TYPE/NAME}
   * @param to see {@link Destination#parse}
   * @throws IllegalArgumentException if either is invalid, or a port is needed
   * @throws ApiException if a pod or workload does not exist, or the API server is unreachable
   */
  public Trace trace(String from, String to) {
    Destination destination = Destination.parse(to, network.namespace());
    Optional<String> address = IpAddressParser.parse(from);
    if (address.isPresent() || from.equals(OUTSIDE)) {
      if (address
          .flatMap(one -> ClusterReader.ifReadable(() -> network.podAt(one).isPresent()))
          .orElse(false)) {
        throw new IllegalArgumentException(from + " is the address of a pod: use pod/NAME");
      }
      return Trace.passed(
              Stage.SOURCE,
              "The client is outside the cluster, at %s."
                  .formatted(address.orElse("an arbitrary public address")))
          .and(
              follow(
                  Client.external(address.map(List::of).orElse(Client.PUBLIC_ADDRESSES)),
                  destination));
    }
    if (!from.matches("([a-z0-9-]+/)?([A-Za-z.]+/)?[a-z0-9.-]+")
        || !(Destination.parse(from.contains("/") ? from : "pod/" + from, network.namespace())
            instanceof Named source)
        || source.type() == Service.class) {
      throw new IllegalArgumentException(
          UserText.quote(from)
              + " is not a source: use pod/NAME, a workload such as deployment/NAME, outside, or an"
              + " IP address");
    }
    return withPods(
        Stage.SOURCE,
        source,
        pods -> {
          List<Pod> clients = pods.stream().limit(MAX_CLIENTS).toList();
          String message =
              pods.size() == 1
                  ? "Pod %s has the address %s on node %s."
                      .formatted(
                          Store.key(pods.getFirst()),
                          ClusterNetwork.addresses(pods.getFirst()).getFirst(),
                          Pods.nodeName(pods.getFirst()))
                  : "The clients are %d of the %d pods of %s."
                      .formatted(clients.size(), pods.size(), source);
          return Trace.passed(Stage.SOURCE, message)
              .about(clients)
              .and(
                  Trace.ofAlternatives(
                      clients.stream().map(pod -> follow(Client.of(pod), destination)).toList()));
        });
  }

  private Trace withPods(Stage stage, Named named, Function<List<Pod>, Trace> next) {
    return Trace.attempt(
        stage,
        () -> {
          HasMetadata object =
              network
                  .reader()
                  .find(named.type(), named.namespace(), named.name())
                  .orElseThrow(() -> new ApiException(404, "NotFound", named + " does not exist"));
          List<Pod> pods =
              podsOf(object)
                  .filter(pod -> !Pods.isFinished(pod) && !ClusterNetwork.addresses(pod).isEmpty())
                  .toList();
          pods.forEach(network::index);
          return pods.isEmpty()
              ? Trace.blocked(
                      stage,
                      named + (object instanceof Pod ? " is not running." : " has no running pod."),
                      EndpointCheck.findCause(object))
                  .about(object)
              : next.apply(pods);
        });
  }

  private Stream<Pod> podsOf(HasMetadata object) {
    if (object instanceof Pod pod) {
      return Stream.of(pod);
    }
    LabelSelector selector =
        Json.read(
            Json.write(Json.tree(Json.write(object)).path("spec").path("selector")),
            LabelSelector.class);
    return network.pods(object.getMetadata().getNamespace(), selector.getMatchLabels()).stream()
        .filter(pod -> Pods.isActive(pod) && LabelSelectors.matches(selector, pod));
  }

  private Trace follow(Client client, Destination destination) {
    return switch (destination) {
      case Named named when named.type() == Service.class ->
          withService(
              named.namespace(), named.name(), service -> toService(client, service, named.port()));
      case Named named ->
          withPods(
              Stage.ENDPOINTS,
              named,
              pods ->
                  EndpointCheck.each(
                      pods,
                      pod ->
                          client.connect(
                              ClusterNetwork.addresses(pod),
                              address -> addresses.toPod(client, pod, address, named.port()))));
      case Host host when host.name().equals("localhost") ->
          addresses.toAddress(client, "127.0.0.1", host);
      case Host host when IpAddressParser.parse(host.name()).isPresent() ->
          client.connect(
              List.of(host.name()), address -> addresses.toAddress(client, address, host));
      case Host host when client.pod().isEmpty() -> toExternalName(client, host.name(), host);
      case Host host ->
          Trace.attempt(
              Stage.DNS,
              () -> dns.resolve(client, host.name(), found -> toResolved(client, found, host)));
    };
  }

  private Trace withService(String namespace, String name, Function<Service, Trace> next) {
    return Trace.attempt(
        Stage.SERVICE,
        () ->
            network
                .reader()
                .find(Service.class, namespace, name)
                .map(next)
                .orElseGet(() ->
                    Trace.blocked(
                        Stage.SERVICE,
                        "Service " + Store.key(namespace, name) + " does not exist.",
                        "Correct the name, or create the Service.")));
  }

  private Trace toService(Client client, Service service, int port) {
    if (client.pod().isEmpty()) {
      return services.fromOutside(client, service, port);
    }
    if (!ServiceCheck.clusterIps(service).isEmpty()) {
      return client.connect(
          ServiceCheck.clusterIps(service),
          address -> services.toAddress(client, service, address, port));
    }
    String name =
        "%s.%s.svc.%s."
            .formatted(
                service.getMetadata().getName(),
                service.getMetadata().getNamespace(),
                network.domain());
    return follow(client, new Host(name, port, "", "/"));
  }

  private Trace toResolved(Client client, DnsCheck.Resolution found, Host host) {
    if (found.isExternal()) {
      return toExternalName(client, found.name(), host);
    }
    return Trace.attempt(
        Stage.ENDPOINTS,
        () -> {
          String first = found.addresses().getFirst();
          Service service = found.service().orElse(null);
          if (service == null) {
            return addresses.toAddress(client, first, host);
          }
          if (ServiceCheck.clusterIps(service).contains(first)) {
            return services.toAddress(client, service, first, host.port());
          }
          int port =
              AddressCheck.portOrOnly(
                  host.port(), services.ports(service).map(ServicePort::getPort));
          return Trace.passed(
                  Stage.SERVICE,
                  "The name has the endpoints' own addresses, so the Service's targetPort does not"
                      + " apply.")
              .about(service)
              .and(
                  endpoints.toEndpoints(
                      client,
                      service,
                      found.addresses().stream()
                          .map(address ->
                              new InetSocketAddress(InetAddress.ofLiteral(address), port))
                          .toList()));
        });
  }

  private Optional<Trace> toRoute(Client client, Host host) {
    return protocol == Protocol.TCP && !host.scheme().isEmpty()
        ? routes.follow(this, client, host)
        : Optional.empty();
  }

  private Trace toExternalName(Client client, String name, Host host) {
    int port = AddressCheck.portOrOnly(host.port(), Stream.empty());
    return toRoute(client, host)
        .orElseGet(() -> {
          if (client.pod().isPresent()) {
            return Trace.unknown(
                    Stage.DNS, "Not checked: the address of " + name + " outside the cluster.", "")
                .and(endpoints.policies().egressToExternalName(client, port));
          }
          if (dns.isClusterName(name)) {
            return Trace.blocked(
                Stage.DNS,
                "The names of Services resolve only inside the cluster.",
                "To check a Service's external address, use service/NAME.");
          }
          return Trace.of(
              Stage.ROUTE,
              protocol == Protocol.TCP && (port == 80 || port == 443)
                  ? Trace.Result.BLOCKED
                  : Trace.Result.UNKNOWN,
              "No Ingress or route serves %s on %s port %d.".formatted(name, protocol, port),
              "Add the host to an Ingress or HTTPRoute. If the name points to a Service, check"
                  + " service/NAME or its IP address.");
        });
  }

  /** Returns the client address that the gateway sees at one of its node's addresses. */
  public String sourceAddress(Client client, String address) {
    return addresses.sourceAddress(client, address);
  }

  /** Checks the path to an address of the gateway, and returns only its problems. */
  public Trace toGateway(Client client, String address, int port, boolean isDedicated) {
    Trace path =
        isDedicated
            ? addresses.toAddress(client, address, new Host(address, port, "", "/"))
            : endpoints.policies().egress(client, address, port);
    return new Trace(
        path.result(),
        path.steps().stream().filter(step -> step.result() != Trace.Result.PASSED).toList());
  }

  /**
   * Follows the gateway's connections to the endpoints that it has for a Service port, or explains
   * why it has none.
   *
   * @param gateway the gateway's addresses
   * @param service as {@code namespace/name}
   * @param port a number or name
   */
  public Trace fromGateway(
      List<String> gateway, String service, String port, List<InetSocketAddress> targets) {
    Client client = new Client(Client.Type.GATEWAY, Optional.empty(), "", gateway, false);
    return withService(
        Store.namespaceOf(service),
        Store.nameOf(service),
        found ->
            services.withPort(
                found,
                port,
                servicePort -> {
                  // If the slices cannot be read, the lack of targets means nothing.
                  network.slices(found);
                  return targets.isEmpty()
                      ? endpoints.noEndpoints(found, Optional.of(servicePort))
                      : endpoints.toEndpoints(client, found, targets).about(found);
                }));
  }

  /** Returns the DNS domain of Services. */
  public String clusterDomain() {
    return network.domain();
  }
}
