package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IngressHostReader.orEmpty;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.node.gateway.route.AddressGuard;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Resolves Service ports to their endpoints, from a snapshot of Services and EndpointSlices. */
public final class BackendResolver {

  private static final String SERVICE_NAME = "kubernetes.io/service-name";

  private static final Set<String> HTTP2_APP_PROTOCOLS = Set.of("kubernetes.io/h2c", "h2c", "grpc");

  private static final Set<String> TLS_APP_PROTOCOLS = Set.of("https", "kubernetes.io/wss", "tls");

  /** The limit per Service port; further endpoints get no requests. */
  static final int MAX_ENDPOINTS = 5_000;

  private static final String NO_READY_POD = "the service of this route has no ready pod";
  private static final String NO_SERVICE = "the service of this route does not exist";
  private static final String NO_PORT = "the service of this route has no such port";

  private final Function<String, Optional<Service>> services;
  private final Function<String, List<EndpointSlice>> slices;
  private final Map<String, RouteBackend> cache = new HashMap<>();
  private final BackendTlsRules tls;
  private final ClusterInternalDestinations network;

  /** Creates a resolver that reaches Services, and the external names that the network allows. */
  public BackendResolver(
      Collection<Service> services,
      Collection<EndpointSlice> slices,
      BackendTlsRules tls,
      ClusterInternalDestinations network) {
    this(indexServices(services), indexSlices(slices), tls, network);
  }

  /**
   * Creates a resolver that looks up Services and their slices by {@code namespace/name}, when it
   * needs them.
   */
  public BackendResolver(
      Function<String, Optional<Service>> services,
      Function<String, List<EndpointSlice>> slices,
      BackendTlsRules tls,
      ClusterInternalDestinations network) {
    this.services = services;
    this.slices = slices;
    this.tls = tls;
    this.network = network;
  }

  private static Function<String, Optional<Service>> indexServices(Collection<Service> services) {
    Map<String, Service> byKey = new HashMap<>();
    services.forEach(service -> byKey.put(Store.key(service), service));
    return key -> Optional.ofNullable(byKey.get(key));
  }

  /** Indexes slices by the {@code namespace/name} of their Service. */
  public static Function<String, List<EndpointSlice>> indexSlices(
      Collection<EndpointSlice> slices) {
    Map<String, List<EndpointSlice>> byService = new HashMap<>();
    for (EndpointSlice slice : slices) {
      String service = LabelSelectors.labels(slice).get(SERVICE_NAME);
      if (service != null) {
        String key = Store.key(slice.getMetadata().getNamespace(), service);
        byService.computeIfAbsent(key, absent -> new ArrayList<>()).add(slice);
      }
    }
    return key -> byService.getOrDefault(key, List.of());
  }

  /** Returns whether a Service exists. */
  public boolean hasService(String namespace, String name) {
    return services.apply(Store.key(namespace, name)).isPresent();
  }

  /** Returns the backend for a Service port, given its number or name. */
  public RouteBackend resolve(String namespace, String name, String port) {
    String label = Store.key(namespace, name) + ":" + port;
    RouteBackend backend = cache.get(label);
    if (backend == null) {
      backend = create(label, namespace, name, port);
      cache.put(label, backend);
    }
    return backend;
  }

  /** Returns whether a backend has no endpoints because of a configuration error. */
  public static boolean isMisconfigured(RouteBackend backend) {
    return !backend.unavailableReason().isEmpty()
        && !backend.unavailableReason().equals(NO_READY_POD);
  }

  /** Returns the reason for the event about a misconfigured backend. */
  static IngressProblem.Reason reason(RouteBackend backend) {
    return Set.of(NO_SERVICE, NO_PORT).contains(backend.unavailableReason())
        ? IngressProblem.Reason.BACKEND_UNAVAILABLE
        : IngressProblem.Reason.BACKEND_NOT_ALLOWED;
  }

  /** Adds TLS. Certificates are not verified unless a BackendTLSPolicy applies. */
  static RouteBackend withTls(RouteBackend backend) {
    if (backend.tls().isPresent()) {
      return backend;
    }
    String service = Store.nameOf(backend.name()).split(":", 2)[0];
    String host =
        backend.lookup().isPresent()
            ? backend.endpoints().getFirst().getHostString()
            : service + "." + Store.namespaceOf(backend.name()) + ".svc";
    return backend.withProtocol(backend.http2(), Optional.of(BackendTls.unverified(host)));
  }

  /**
   * Returns the backend for the auth-url of an Ingress.
   *
   * @param isTrusted whether it may be a Service of another namespace without that namespace's
   *     consent
   * @throws IllegalArgumentException if the host or the port is not allowed
   */
  RouteBackend authServer(
      String namespace, String host, int port, boolean isTls, boolean isTrusted) {
    String name = dnsName(host);
    Optional<String> service = network.service(name, namespace);
    if (service.isPresent()) {
      Service target = services.apply(service.get()).orElse(null);
      if (target != null && !isTrusted && !AllowedNamespacesAnnotation.allows(target, namespace)) {
        return RouteBackend.unavailable(
            service.get(),
            "a Service in another namespace must allow this one. Its owner can run: "
                + AllowedNamespacesAnnotation.command(target, namespace));
      }
      RouteBackend backend =
          resolve(
              Store.namespaceOf(service.get()),
              Store.nameOf(service.get()),
              Integer.toString(port));
      return isTls ? withTls(backend) : backend;
    }
    NginxAnnotationReader.require(
        isExternal(name, port),
        "its host is not a valid name, or is a loopback, link-local or reserved address");
    return external(Store.key(namespace, "auth-url"), name, port, network.guard()::allowsAuthServer)
        .withProtocol(
            false,
            isTls
                ? Optional.of(new BackendTls(name, new BackendTls.Trust.SystemCas()))
                : Optional.empty());
  }

  private static String dnsName(String host) {
    return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host)
        .toLowerCase(Locale.ROOT);
  }

  /** Runs the checks that need no DNS; each address is checked again when it is resolved. */
  private static boolean isExternal(String name, int port) {
    return Names.portNumber(port).isEmpty()
        && literal(name)
            .map(AddressGuard::allowsEndpoint)
            .orElseGet(
                () -> Names.dnsSubdomain(name).isEmpty() && !("." + name).endsWith(".localhost"));
  }

  private RouteBackend external(
      String label, String name, int port, Predicate<InetSocketAddress> isAllowed) {
    return new RouteBackend(
        label,
        false,
        Optional.empty(),
        List.of(InetSocketAddress.createUnresolved(name, port)),
        503,
        "",
        Optional.of(new RouteBackend.Lookup(Store.namespaceOf(label), isAllowed)));
  }

  private static boolean isExternalName(Service service) {
    return "ExternalName".equals(service.getSpec().getType());
  }

  private RouteBackend externalName(String label, Service alias, String requested) {
    String namespace = alias.getMetadata().getNamespace();
    String name = dnsName(Objects.requireNonNullElse(alias.getSpec().getExternalName(), ""));
    Optional<ServicePort> port = port(alias, requested);
    int number =
        port.map(one ->
                one.getTargetPort() != null
                        && one.getTargetPort().getIntVal() != null
                        && one.getTargetPort().getIntVal() > 0
                    ? one.getTargetPort().getIntVal()
                    : one.getPort())
            .orElseGet(() -> requested.matches("[0-9]{1,5}") ? Integer.parseInt(requested) : 0);
    Optional<String> key = network.service(name, namespace);
    RouteBackend backend;
    if (key.isPresent()) {
      Service target = services.apply(key.get()).orElse(null);
      if (target == null
          || isExternalName(target)
          || !AllowedNamespacesAnnotation.allows(target, namespace)) {
        return RouteBackend.unavailable(
            label,
            "the ExternalName of this route must name a Service with endpoints, which in another"
                + " namespace needs the annotation "
                + AllowedNamespacesAnnotation.ANNOTATION);
      }
      backend =
          resolve(Store.namespaceOf(key.get()), Store.nameOf(key.get()), Integer.toString(number));
    } else if (isExternal(name, number)) {
      backend = external(label, name, number, network.guard()::allowsExternal);
    } else {
      return RouteBackend.unavailable(
          label,
          "the ExternalName of this route has no such port, or is a loopback, link-local or"
              + " reserved address");
    }
    String protocol = port.map(ServicePort::getAppProtocol).orElse("");
    Optional<BackendTlsRules.Rule> rule =
        tls.find(
            namespace, alias.getMetadata().getName(), port.map(ServicePort::getName).orElse(""));
    return applyTls(
        backend.withProtocol(
            backend.http2() || HTTP2_APP_PROTOCOLS.contains(protocol), backend.tls()),
        protocol,
        rule);
  }

  private static Optional<ServicePort> port(Service service, String requested) {
    return orEmpty(service.getSpec().getPorts()).stream()
        .filter(one -> one.getProtocol() == null || one.getProtocol().equals("TCP"))
        .filter(one ->
            requested.equals(one.getName()) || requested.equals(String.valueOf(one.getPort())))
        .findFirst();
  }

  private static RouteBackend applyTls(
      RouteBackend backend, String protocol, Optional<BackendTlsRules.Rule> rule) {
    if (rule.isEmpty()) {
      return TLS_APP_PROTOCOLS.contains(protocol) ? withTls(backend) : backend;
    }
    return rule.get().tls().isEmpty()
        ? RouteBackend.invalid(
            backend.name(), "the BackendTLSPolicy of this route's service cannot be used")
        : backend.withProtocol(backend.http2(), rule.get().tls());
  }

  private RouteBackend create(String label, String namespace, String name, String requested) {
    Service service = services.apply(Store.key(namespace, name)).orElse(null);
    if (service == null || service.getSpec() == null) {
      return RouteBackend.unavailable(label, NO_SERVICE);
    }
    Optional<String> refusal = UnsupportedAnnotations.backendRefusal(service);
    if (refusal.isPresent()) {
      return RouteBackend.unavailable(label, "on the service of this route, " + refusal.get());
    }
    if (isExternalName(service)) {
      return externalName(label, service, requested);
    }
    Optional<ServicePort> port = port(service, requested);
    if (port.isEmpty()) {
      return RouteBackend.unavailable(label, NO_PORT);
    }
    String protocol = Objects.requireNonNullElse(port.get().getAppProtocol(), "");
    Optional<BackendTlsRules.Rule> rule =
        tls.find(namespace, name, Objects.requireNonNullElse(port.get().getName(), ""));
    List<InetSocketAddress> ready =
        endpoints(namespace, name, port.get(), BackendResolver::isReady);
    List<InetSocketAddress> usable =
        ready.isEmpty()
            ? endpoints(namespace, name, port.get(), BackendResolver::isServingAndTerminating)
            : ready;
    String unavailableReason = usable.isEmpty() ? unavailableReason(namespace, name) : "";
    return applyTls(
        new RouteBackend(
            label,
            HTTP2_APP_PROTOCOLS.contains(protocol),
            Optional.empty(),
            usable,
            503,
            unavailableReason),
        protocol,
        rule);
  }

  private String unavailableReason(String namespace, String service) {
    boolean hasUnusable =
        slices.apply(Store.key(namespace, service)).stream()
            .flatMap(slice -> orEmpty(slice.getEndpoints()).stream())
            .anyMatch(endpoint -> address(endpoint).isEmpty());
    return hasUnusable
        ? "the endpoints of this route's service are DNS names, or loopback, link-local or reserved"
            + " addresses, which are not served"
        : NO_READY_POD;
  }

  private List<InetSocketAddress> endpoints(
      String namespace,
      String service,
      ServicePort port,
      Predicate<@Nullable EndpointConditions> requested) {
    Set<InetSocketAddress> found = new LinkedHashSet<>();
    String name = Objects.requireNonNullElse(port.getName(), "");
    for (EndpointSlice slice : slices.apply(Store.key(namespace, service))) {
      for (EndpointPort one : orEmpty(slice.getPorts())) {
        if (one.getPort() != null
            && Names.portNumber(one.getPort()).isEmpty()
            && name.equals(Objects.requireNonNullElse(one.getName(), ""))) {
          orEmpty(slice.getEndpoints()).stream()
              .filter(endpoint -> requested.test(endpoint.getConditions()))
              .flatMap(endpoint -> address(endpoint).stream())
              .limit(MAX_ENDPOINTS - found.size())
              .forEach(address -> found.add(new InetSocketAddress(address, one.getPort())));
        }
      }
    }
    return List.copyOf(found);
  }

  /** Returns the first address; the others belong to the same pod (discovery.k8s.io/v1). */
  private static Optional<InetAddress> address(Endpoint endpoint) {
    return orEmpty(endpoint.getAddresses()).stream()
        .findFirst()
        .flatMap(BackendResolver::literal)
        .filter(AddressGuard::allowsEndpoint);
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      return Optional.of(text).filter(IpAddresses::isAddress).map(InetAddress::ofLiteral);
    } catch (IllegalArgumentException e) {
      // The API server accepts more leading zeros than Java does.
      return Optional.empty();
    }
  }

  private static boolean isReady(@Nullable EndpointConditions conditions) {
    return conditions == null || !Boolean.FALSE.equals(conditions.getReady());
  }

  /** Such endpoints are used only if no pod is ready. */
  private static boolean isServingAndTerminating(@Nullable EndpointConditions conditions) {
    return conditions != null
        && Boolean.TRUE.equals(conditions.getServing())
        && Boolean.TRUE.equals(conditions.getTerminating());
  }
}
