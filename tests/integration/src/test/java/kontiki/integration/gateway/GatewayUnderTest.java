package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.IngressMigrationCheck;
import kontiki.node.gateway.RouteObjectSource;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAccessRestrictions.ExternalAuth;
import kontiki.node.gateway.route.RouteAccessRestrictions.Server;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.wire.GatewayLimits;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;

/** The gateway on loopback. It serves one scenario at a time. */
final class GatewayUnderTest implements RouteObjectSource, AutoCloseable {
  private final Map<String, EchoPod> pods;
  private final GatewayServer server;
  private final List<HasMetadata> objects = new ArrayList<>();
  private volatile IngressRequestRouter router = RouteTable.EMPTY;

  GatewayUnderTest(String className, Map<String, EchoPod> pods) throws IOException {
    this.pods = pods;
    IngressClass own = ingressClass(className, IngressClasses.CONTROLLER);
    // In the originals, every namespace may use every host.
    own.getMetadata().setAnnotations(Map.of("kontiki.io/allowed-namespaces", "*"));
    objects.addAll(List.of(own, ingressClass("other", "example.com/other")));
    IngressScenario.NAMESPACES.forEach(this::createObjects);
    var pair =
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("a"), Instant.now());
    var certificates =
        new SniCertificateSelector(
            SniCertificateSelector.context(pair.certificates(), pair.key(), "test"));
    var anyPort = List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server =
        GatewayServer.start(
            anyPort,
            anyPort,
            new GatewayServer.DynamicConfig(() -> router, () -> certificates, _ -> false),
            GatewayLimits.DEFAULT,
            new PrometheusRegistry());
  }

  ProxyClient client() throws IOException {
    return new ProxyClient(
        server.addresses().getFirst().getPort(), server.addresses().getLast().getPort());
  }

  /** Reads JSON with single quotes. */
  static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  static IngressClass ingressClass(String name, String controller) {
    return read(
        IngressClass.class,
        "{'metadata': {'name': '%s'}, 'spec': {'controller': '%s'}}".formatted(name, controller));
  }

  static Service service(String namespace, String name, int port) {
    return read(
        Service.class,
        "{'metadata': {'namespace': '%s', 'name': '%s'}, 'spec': {'ports': [{'name': 'http', 'port': %d}]}}"
            .formatted(namespace, name, port));
  }

  /** Serves a scenario, and returns what {@code ctl check-ingress} reports for it. */
  List<IngressMigrationCheck.Finding> serve(IngressScenario scenario) {
    List<Ingress> ingresses = scenario.ingresses();
    IngressClasses classes = IngressClasses.of(all(IngressClass.class));
    var owners = HostnameNamespaceOwners.of(IngressHostReader.claims(scenario.served(), classes));
    IngressPlan plan =
        IngressPlan.of(
            ingresses,
            new IngressPlan.Context(
                classes,
                owners,
                new BackendResolver(
                    all(Service.class),
                    all(EndpointSlice.class),
                    BackendTlsRules.NONE,
                    ClusterInternalDestinations.CLOSED),
                this::authSecret));
    router = RouteTable.of(plan.routes().stream().map(this::onLoopback).toList(), owners);
    var check = new IngressMigrationCheck(ingresses, this, "cluster.local");
    return scenario.served().stream()
        .flatMap(ingress -> check.findings(ingress).stream())
        // Every Ingress for Traefik is UNKNOWN, which would excuse any difference.
        .filter(finding -> finding.verdict().compareTo(IngressMigrationCheck.Verdict.UNKNOWN) > 0)
        .toList();
  }

  private void createObjects(String namespace) {
    objects.add(service(namespace, "down", 80));
    for (String name : IngressScenario.SERVICES) {
      objects.add(service(namespace, name, 80));
      objects.add(
          read(
              EndpointSlice.class,
              """
              {'metadata': {'namespace': '%s', 'name': '%s', 'labels': {'kubernetes.io/service-name': '%<s'}},
               'ports': [{'name': 'http', 'port': 80}], 'endpoints': [{'addresses': ['192.0.2.2']}]}
              """
                  .formatted(namespace, name)));
    }
    byte[] users = IngressScenario.USERS.getBytes(StandardCharsets.UTF_8);
    objects.add(
        new SecretBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName("users")
            .endMetadata()
            .addToData("auth", Base64.getEncoder().encodeToString(users))
            .build());
  }

  /** Replaces the endpoints of a route, because the gateway ignores those on loopback. */
  private RouteEntry onLoopback(RouteEntry route) {
    RoutePolicy policy = route.policy();
    RouteAccessRestrictions access = policy.access();
    return new RouteEntry(
        route.origin(),
        route.namespace(),
        route.host(),
        route.condition(),
        route.action() instanceof RouteAction.Forward to ? onLoopback(to) : route.action(),
        new RoutePolicy(
            policy.cors(),
            new RouteAccessRestrictions(
                access.allowed(),
                access.denied(),
                access.basic(),
                access.external().map(this::onLoopback)),
            policy.redirectsToHttps(),
            policy.maxBodyBytes(),
            policy.rateLimit(),
            policy.responseHeaders()));
  }

  private RouteAction onLoopback(RouteAction.Forward to) {
    return new RouteAction.Forward(
        to.backends().stream()
            .map(one ->
                new RouteAction.WeightedBackend(
                    one.weight(), onLoopback(one.backend()), one.changes(), one.canary()))
            .toList(),
        to.changes(),
        to.timeouts(),
        to.rewrite(),
        to.affinity());
  }

  private ExternalAuth onLoopback(ExternalAuth auth) {
    Server.Fixed fixed = (Server.Fixed) auth.server();
    return new ExternalAuth(
        new Server.Fixed(onLoopback(fixed.backend()), fixed.authority(), fixed.target()),
        auth.method(),
        auth.responseHeaders(),
        auth.signIn(),
        auth.requestHeaders(),
        auth.dialect());
  }

  private RouteBackend onLoopback(RouteBackend backend) {
    if (backend.endpoints().isEmpty()) {
      return backend;
    }
    EchoPod pod = pods.get(backend.name().replace('/', '-').replaceAll(":.*", ""));
    return new RouteBackend(
        backend.name(), false, Optional.empty(), List.of(pod.address()), 503, "");
  }

  private <T> List<T> all(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Override
  public <T extends HasMetadata> Optional<List<T>> list(
      ResourceRef resource, Class<T> type, String namespace) {
    return Optional.of(all(type));
  }

  @Override
  public <T extends HasMetadata> Optional<List<T>> get(Class<T> type, String key) {
    return Optional.of(all(type).stream().filter(one -> Store.key(one).equals(key)).toList());
  }

  @Override
  public void close() {
    server.close();
  }
}
