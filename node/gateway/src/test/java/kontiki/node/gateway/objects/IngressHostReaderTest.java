package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Test;

class IngressHostReaderTest {
  private static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  private static final Service WEB =
      read(
          Service.class,
          """
          {'metadata': {'namespace': 'default', 'name': 'web'}, 'spec': {'ports': [
            {'name': 'http', 'port': 80}, {'name': 'rpc', 'port': 90, 'appProtocol': 'kubernetes.io/h2c'},
            {'name': 'tls', 'port': 443, 'appProtocol': 'https'}]}}
          """);

  private static EndpointSlice slice(String conditions) {
    return read(
        EndpointSlice.class,
        """
        {'metadata': {'namespace': 'default', 'name': 'web-1',
            'labels': {'kubernetes.io/service-name': 'web'}}, 'addressType': 'IPv4',
          'ports': [{'name': 'http', 'port': 8080}, {'name': 'rpc', 'port': 9090}],
          'endpoints': [{'addresses': ['10.244.0.2'], 'conditions': {'ready': true}},
            {'addresses': ['10.244.0.3'], 'conditions': %s}]}
        """
            .formatted(conditions));
  }

  private static Ingress ingress(String name, String spec) {
    return read(
        Ingress.class,
        "{'metadata': {'namespace': 'default', 'name': '%s'}, 'spec': %s}".formatted(name, spec));
  }

  private static String path(String path, String port) {
    return "{'path': '%s', 'pathType': 'Prefix', 'backend': {'service': {'name': 'web', 'port': %s}}}"
        .formatted(path, port);
  }

  private static RouteTable table(BackendResolver backends, Ingress ingress) {
    IngressPlan.Context context =
        new IngressPlan.Context(
            new IngressFixture().classes(),
            HostnameNamespaceOwners.NONE,
            backends,
            key -> new AuthSecrets.State.Loading());
    return RouteTable.of(IngressPlan.of(List.of(ingress), context).routes());
  }

  private static RoutingDecision decide(RouteTable table, String path) {
    RoutingRequestAttributes head =
        RoutingRequestAttributes.of(false, "GET", "a.example", path, name -> Optional.empty());
    return table.decide(head, path, 0);
  }

  @Test
  void findsReadyPodsOfPort() {
    Ingress ingress =
        ingress(
            "web",
            "{'rules': [{'host': 'a.example', 'http': {'paths': ["
                + String.join(
                    ",",
                    path("/", "{'number': 80}"),
                    path("/rpc", "{'name': 'rpc'}"),
                    path("/none", "{'number': 81}"))
                + "]}}]}");
    BackendResolver backends =
        new BackendResolver(
            List.of(WEB),
            List.of(slice("{'ready': false}")),
            BackendTlsRules.NONE,
            ClusterInternalDestinations.CLOSED);
    RouteTable table = table(backends, ingress);

    RoutingDecision.Forward http = (RoutingDecision.Forward) decide(table, "/");
    assertThat(http.backend().endpoints()).hasToString("[/10.244.0.2:8080]");
    assertThat(http.backend().http2()).isFalse();
    RoutingDecision.Forward rpc = (RoutingDecision.Forward) decide(table, "/rpc");
    assertThat(rpc.backend().endpoints()).hasToString("[/10.244.0.2:9090]");
    assertThat(rpc.backend().http2()).isTrue();
    assertThat(decide(table, "/none"))
        .isEqualTo(new RoutingDecision.Reject(503, "the service of this route has no such port"));
    assertThat(backends.resolve("default", "web", "443").tls())
        .contains(BackendTls.unverified("web.default.svc"));
    assertThat(backends.resolve("default", "web", "80").tls()).isEmpty();
  }

  @Test
  void usesTerminatingPodOnlyIfNoneIsReady() {
    String ending = "{'ready': false, 'serving': true, 'terminating': true}";
    BackendResolver both =
        new BackendResolver(
            List.of(WEB),
            List.of(slice(ending)),
            BackendTlsRules.NONE,
            ClusterInternalDestinations.CLOSED);
    assertThat(both.resolve("default", "web", "http").endpoints()).hasSize(1);
    EndpointSlice last = slice(ending);
    last.setEndpoints(last.getEndpoints().subList(1, 2));
    assertThat(
            new BackendResolver(
                    List.of(WEB),
                    List.of(last),
                    BackendTlsRules.NONE,
                    ClusterInternalDestinations.CLOSED)
                .resolve("default", "web", "http")
                .endpoints())
        .hasToString("[/10.244.0.3:8080]");
    assertThat(
            new BackendResolver(
                    List.of(WEB),
                    List.of(),
                    BackendTlsRules.NONE,
                    ClusterInternalDestinations.CLOSED)
                .resolve("default", "web", "http")
                .unavailableReason())
        .isEqualTo("the service of this route has no ready pod");
  }

  @Test
  void ignoresIngressesOfOtherControllers() {
    IngressClass own =
        read(
            IngressClass.class,
            "{'metadata': {'name': 'kontiki'}, 'spec': {'controller': 'kontiki.io/gateway'}}");
    IngressClass other =
        read(
            IngressClass.class,
            "{'metadata': {'name': 'nginx'}, 'spec': {'controller': 'k8s.io/ingress-nginx'}}");
    List<Ingress> all =
        List.of(
            ingress("mine", "{'ingressClassName': 'kontiki'}"),
            ingress("theirs", "{'ingressClassName': 'nginx'}"),
            ingress("unsaid", "{}"));
    assertThat(names(all, own, other)).containsExactly("mine");
    own.getMetadata().setAnnotations(Map.of(IngressClasses.DEFAULT, "true"));
    assertThat(names(all, own, other)).containsExactly("mine", "unsaid");
    Ingress old = ingress("old", "{}");
    old.getMetadata().setAnnotations(Map.of("kubernetes.io/ingress.class", "nginx"));
    assertThat(names(List.of(old), own, other)).isEmpty();
  }

  private static List<String> names(List<Ingress> all, IngressClass... classes) {
    return IngressHostReader.served(all, IngressClasses.of(List.of(classes))).stream()
        .map(one -> one.getMetadata().getName())
        .toList();
  }

  @Test
  void findsSecretOfEachHost() {
    Ingress ingress =
        ingress(
            "web",
            "{'tls': [{'hosts': ['a.example', '*.b.example'], 'secretName': 's'}, {'secretName':"
                + " 'rest'}]}");
    assertThat(IngressHostReader.certificates(List.of(ingress), HostnameNamespaceOwners.NONE))
        .isEqualTo(
            Map.of(
                new HostPattern(HostPattern.Kind.EXACT, "a.example"),
                "default/s",
                new HostPattern(HostPattern.Kind.ONE_LABEL, "b.example"),
                "default/s",
                HostPattern.EVERY,
                "default/rest"));
  }
}
