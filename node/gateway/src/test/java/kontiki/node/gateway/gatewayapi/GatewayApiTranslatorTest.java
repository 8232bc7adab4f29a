package kontiki.node.gateway.gatewayapi;

import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.HTTP;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.TO_WEB;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.https;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRouteStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;

class GatewayApiTranslatorTest {
  private final GatewayApiFixture cluster = new GatewayApiFixture();

  @Test
  void attachesRoutesToListeners() {
    cluster.gateway(
        "default/g",
        "{'name': 'http', 'port': 80, 'protocol': 'HTTP', 'hostname': '*.example'}, "
            + https("https", "")
            + ", {'name': 'other', 'port': 8080, 'protocol': 'HTTP'}");
    cluster.route(
        "default/r",
        "default/g",
        """
        'hostnames': ['a.b.example', 'elsewhere.test'], 'rules': [
          {'backendRefs': [{'name': 'web', 'port': 80}]},
          {'matches': [{'path': {'type': 'Exact', 'value': '/old'}}], 'filters': [
            {'type': 'RequestRedirect', 'requestRedirect': {'scheme': 'https', 'statusCode': 301}}]},
          {'matches': [{'path': {'value': '/none'}}], 'backendRefs': [{'name': 'none', 'port': 80}]}]
        """);
    var result = cluster.translate();
    assertThat(result.get("a.b.example", "/x")).isEqualTo("default/web:80");
    assertThat(result.get("elsewhere.test", "/x")).isEqualTo("404");
    assertThat(result.getSecure("elsewhere.test", "elsewhere.test", "/x"))
        .isEqualTo("default/web:80");
    assertThat(result.get("a.b.example", "/old")).isEqualTo("https://a.b.example/old");
    assertThat(result.get("a.b.example", "/none")).isEqualTo("500");
    assertThat(result.handshake("")).isEqualTo("default/tls");
    assertThat(result.route("default/r"))
        .contains("Accepted=True", "ResolvedRefs=False/BackendNotFound");
    assertThat(result.gateway("default/g"))
        .contains("Accepted=True/ListenersNotValid", "Programmed=True");
    assertThat(result.addresses("default/g")).containsExactly("10.200.0.11");
    assertThat(
            result
                .status("default/g", GatewayStatus.class)
                .getListeners()
                .getFirst()
                .getAttachedRoutes())
        .isEqualTo(1);
    assertThat(result.listener("default/g", 2)).contains("Accepted=False/PortUnavailable");
  }

  @Test
  void skipsUnchangedStatus() {
    Gateway gateway = cluster.gateway("default/g", HTTP);
    HTTPRoute route = cluster.route("default/r", "default/g", "'rules': [{" + TO_WEB + "}]");
    var first = cluster.translate();
    gateway.setStatus(first.status("default/g", GatewayStatus.class));
    route.setStatus(first.status("default/r", HTTPRouteStatus.class));
    assertThat(cluster.translate().translation().statuses())
        .singleElement()
        .satisfies(status -> assertThat(status.object()).isInstanceOf(GatewayClass.class));

    route.getSpec().getParentRefs().getFirst().setName("other");
    assertThat(cluster.translate().status("default/r", HTTPRouteStatus.class).getParents())
        .as("a deleted parent")
        .isEmpty();
  }

  private static String selecting(String name, String selector) {
    return """
    {'name': '%s', 'hostname': '%1$s', 'port': 80, 'protocol': 'HTTP',
      'allowedRoutes': {'namespaces': {'from': 'Selector', 'selector': %s}}}
    """
        .formatted(name, selector);
  }

  @Test
  void attachesOnlyRoutesThatTheListenerAllows() {
    cluster.gateway("default/same", HTTP);
    cluster.gateway(
        "default/selecting",
        selecting("bad", "{'matchExpressions': [{'key': 'open', 'operator': 'Like'}]}")
            + ", "
            + selecting("good", "{'matchLabels': {'open': 'yes'}}"));
    cluster.route("shop/a", "default/same", "'rules': [{" + TO_WEB + "}]");
    cluster.route("shop/b", "default/selecting", "'rules': [{" + TO_WEB + "}]");
    var result = cluster.translate();
    assertThat(result.get("other", "/")).isEqualTo("404");
    assertThat(result.route("shop/a")).contains("Accepted=False/NotAllowedByListeners");
    assertThat(result.get("good", "/")).isEqualTo("shop/web:80");
    assertThat(result.get("bad", "/")).isEqualTo("404");
    assertThat(result.listener("default/selecting", 0))
        .contains("Accepted=False/UnsupportedValue", "'Like'");
  }

  @Test
  void crossNamespaceReferenceNeedsGrant() {
    cluster.gateway("default/g", HTTP);
    cluster.route(
        "default/r",
        "default/g",
        "'rules': [{'backendRefs': [{'name': 'web', 'namespace': 'shop', 'port': 80}]}]");
    assertThat(cluster.translate().get("a", "/")).isEqualTo("500");
    assertThat(cluster.translate().route("default/r"))
        .contains("ResolvedRefs=False/RefNotPermitted");
    cluster.add(
        ReferenceGrant.class,
        "shop/g",
        """
        'from': [{'group': 'gateway.networking.k8s.io', 'kind': 'HTTPRoute', 'namespace': 'default'}],
        'to': [{'group': '', 'kind': 'Service'}]
        """);
    assertThat(cluster.translate().get("a", "/")).isEqualTo("shop/web:80");
  }

  @Test
  void translatesGrpcMethodsToPaths() {
    cluster.gateway("default/g", HTTP);
    cluster.add(
        GRPCRoute.class,
        "default/r",
        """
        'parentRefs': [{'name': 'g'}], 'rules': [
          {'matches': [{'method': {'service': 'a.Echo', 'method': 'Say'}}],
            'backendRefs': [{'name': 'web', 'port': 80}]},
          {'matches': [{'method': {'service': 'a.Echo'}}],
            'backendRefs': [{'name': 'next', 'port': 80}]},
          {'matches': [{'method': {'service': 'a.Echo', 'method': 'Admin'}}],
            'filters': [{'type': 'ExtensionRef'}], 'backendRefs': [{'name': 'next', 'port': 80}]},
          {'matches': [{'method': {'method': 'Check'}},
              {'method': {'type': 'RegularExpression', 'service': 'b[.].*', 'method': 'Get|List'}}],
            'backendRefs': [{'name': 'web', 'port': 80}]}]
        """);
    var router = cluster.translate().router();
    assertThat(
            List.of(
                "/a.Echo/Say",
                "/a.Echo/Other",
                "/a.Echo/Admin",
                "/any.Service/Check",
                "/b.Shelf/List"))
        .map(call ->
            GatewayApiFixture.outcome(GatewayApiFixture.decide(router, false, "POST", "a", call)))
        .containsExactly(
            "default/web:80", "default/next:80", "500", "default/web:80", "default/web:80");
  }

  private Optional<BackendTls> tlsWith(String validation) {
    cluster.gateway("default/g", HTTP);
    cluster.route("default/r", "default/g", "'rules': [{" + TO_WEB + "}]");
    addPolicy("default/p", validation);
    return cluster.translate().decide("a", "/") instanceof RoutingDecision.Forward forward
        ? forward.backend().tls()
        : Optional.empty();
  }

  private void addPolicy(String key, String validation) {
    cluster.add(
        BackendTLSPolicy.class,
        key,
        "'targetRefs': [{'group': '', 'kind': 'Service', 'name': 'web'}], 'validation': {'hostname': 'web.example', %s}"
            .formatted(validation));
  }

  @Test
  void backendTlsUsesPolicyCasOrFailsClosed() {
    cluster.caCertificates.put("default/ca", "PEM");
    assertThat(tlsWith("'caCertificateRefs': [{'group': '', 'kind': 'ConfigMap', 'name': 'ca'}]"))
        .contains(new BackendTls("web.example", new BackendTls.Trust.CustomCas("PEM")));
    assertThat(cluster.translate().policy("default/p"))
        .contains("Accepted=True", "ResolvedRefs=True");

    cluster.caCertificates.clear();
    var result = cluster.translate();
    assertThat(result.get("a", "/")).isEqualTo("500");
    assertThat(result.policy("default/p"))
        .contains(
            "Accepted=False/NoValidCACertificate", "ResolvedRefs=False/InvalidCACertificateRef");
  }

  @Test
  void olderPolicyWins() {
    assertThat(tlsWith("'wellKnownCACertificates': 'System'"))
        .contains(new BackendTls("web.example", new BackendTls.Trust.SystemCas()));
    addPolicy("default/younger", "'wellKnownCACertificates': 'System'");
    assertThat(cluster.translate().policy("default/younger")).contains("Accepted=False/Conflicted");
  }

  @Test
  void gatewayGetsDedicatedAddressIfItCannotShare() {
    cluster.assignsAddresses = true;
    cluster.gateway("default/first", HTTP);
    cluster.gateway(
        "default/second", HTTP + ", {'name': 'other', 'port': 8080, 'protocol': 'HTTP'}");
    cluster.route(
        "default/b",
        "default/second",
        """
        'rules': [{'backendRefs': [{'name': 'next', 'port': 80}]},
          {'matches': [{'path': {'value': '/old'}}], 'filters': [{'type': 'RequestRedirect', 'requestRedirect': {'hostname': 'new'}}]}]
        """);
    cluster.route("default/a", "default/first", "'rules': [{" + TO_WEB + "}]");
    assertThat(cluster.translate().gateway("default/second"))
        .contains("Programmed=False/AddressNotAssigned");

    cluster.dedicatedAddresses.put("default/second", List.of("10.200.0.128"));
    var result = cluster.translate();
    assertThat(result.addresses("default/first")).containsExactly("10.200.0.11");
    assertThat(result.addresses("default/second")).containsExactly("10.200.0.128");
    assertThat(result.gateway("default/second")).contains("Programmed=True");
    assertThat(result.get("a", "/")).isEqualTo("default/web:80");
    assertThat(result.get("a", "/old"))
        .as("still at the shared address")
        .isEqualTo("http://new/old");
    assertThat(result.translation().dedicatedAddresses().getFirst().ports())
        .map(port -> port.listeners().router(List.of()))
        .flatMap(router ->
            Stream.of("/", "/old")
                .map(path ->
                    GatewayApiFixture.outcome(
                        GatewayApiFixture.decide(router, false, "GET", "a", path)))
                .toList())
        .containsExactly(
            "default/next:80", "http://new/old", "default/next:80", "http://new:8080/old");
  }
}
