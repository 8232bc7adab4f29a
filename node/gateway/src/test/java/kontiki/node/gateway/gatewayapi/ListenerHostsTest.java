package kontiki.node.gateway.gatewayapi;

import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.HTTP;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.TO_WEB;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.https;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which listener or Ingress gets the requests and the handshakes for a host. */
class ListenerHostsTest {
  private static final String ALL_PATHS = "'rules': [{" + TO_WEB + "}]";
  private static final String ADMIN_PATH =
      "'rules': [{'matches': [{'path': {'value': '/admin'}}], " + TO_WEB + "}]";
  private static final String CA = "{'group': '', 'kind': 'ConfigMap', 'name': 'ca'}";

  private final GatewayApiFixture cluster = new GatewayApiFixture();

  @ParameterizedTest
  @ValueSource(strings = {"shop.test", "*.test"})
  void listenerKeepsHostAgainstNewerObjectsOfOtherNamespaces(String hostname) {
    cluster.gateway("shop/g", https("https", hostname));
    cluster.route(
        "shop/r",
        "shop/g",
        "'rules': [{'matches': [{'path': {'type': 'Exact', 'value': '/'}}], " + TO_WEB + "}]");
    cluster.ingress("default/i", "shop.test", "/admin");
    cluster.gateway(
        "default/g", https("named", "shop.test") + ", " + https("any", "") + ", " + HTTP);
    cluster.route("default/named", "default/g", "'hostnames': ['shop.test'], " + ADMIN_PATH);
    cluster.route("default/any", "default/g", ALL_PATHS);
    var result = cluster.translate();
    assertThat(result.handshake("shop.test")).isEqualTo("shop/tls");
    assertThat(result.getSecure("shop.test", "shop.test", "/")).isEqualTo("shop/web:80");
    assertThat(result.getSecure("shop.test", "shop.test", "/admin")).isEqualTo("404");
    assertThat(result.get("shop.test", "/admin")).isEqualTo("404");
    assertThat(result.listener("default/g", 0))
        .contains("Accepted=False/HostnameConflict", "Conflicted=True");
    assertThat(result.route("default/named")).contains("Accepted=False/HostnameConflict");
    assertThat(result.get("other.example", "/")).isEqualTo("default/web:80");
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop.test", "*.test", ""})
  void ingressKeepsHostAgainstNewerGateway(String hostname) {
    cluster.ingress("shop/i", "shop.test", "/");
    cluster.caCertificates.put("default/ca", "PEM");
    cluster.gateway("default/g", https("https", hostname), validation(CA));
    cluster.route("default/r", "default/g", "'hostnames': ['shop.test'], " + ADMIN_PATH);
    var result = cluster.translate();
    assertThat(result.handshake("shop.test")).isEqualTo("none");
    assertThat(result.getSecure("shop.test", "shop.test", "/admin")).isEqualTo("shop/web:80");
  }

  @Test
  void addingHostToOlderObjectDoesNotTakeItOver() {
    Ingress old = cluster.ingress("default/i", "old.test", "/");
    Gateway gateway = cluster.gateway("shop/g", https("https", "shop.test"));
    cluster.route("shop/r", "shop/g", ALL_PATHS);
    GatewayStatus status = cluster.translate().status("shop/g", GatewayStatus.class);
    old.getSpec().getRules().getFirst().setHost("shop.test");
    assertThat(cluster.translate().getSecure("shop.test", "shop.test", "/"))
        .isEqualTo("shop/web:80");

    gateway.setStatus(status);
    cluster.history = HostClaimHistory.NONE;
    assertThat(cluster.translate().getSecure("shop.test", "shop.test", "/"))
        .as("after a restart")
        .isEqualTo("shop/web:80");
  }

  @Test
  void olderGatewayDoesNotRegainLostHostAfterRestart() {
    Gateway old = cluster.gateway("default/g", https("https", "old.test"));
    cluster.ingress("shop/i", "shop.test", "/");
    cluster.translate();
    old.getSpec().getListeners().getFirst().setHostname("shop.test");
    old.setStatus(cluster.translate().status("default/g", GatewayStatus.class));
    cluster.history = HostClaimHistory.NONE;
    assertThat(cluster.translate().getSecure("shop.test", "shop.test", "/"))
        .isEqualTo("shop/web:80");
  }

  @Test
  void routeOnListenerWithoutHostnameKeepsItsHost() {
    cluster.gateway("shop/g", HTTP);
    cluster.route("shop/r", "shop/g", "'hostnames': ['shop.test'], " + ALL_PATHS);
    cluster.ingress("default/i", "shop.test", "/admin");
    assertThat(cluster.translate().get("shop.test", "/admin")).isEqualTo("shop/web:80");
  }

  @Test
  void namespacesOnOneListenerShareRequestsButNotTheCertificate() {
    cluster.gateway(
        "default/g",
        https("https", "")
            .replace("'tls':", "'allowedRoutes': {'namespaces': {'from': 'All'}}, 'tls':"));
    cluster.route("default/r", "default/g", "'hostnames': ['a.test'], " + ALL_PATHS);
    cluster.route("shop/r", "default/g", "'hostnames': ['a.test'], " + ADMIN_PATH);
    cluster.ingress("shop/i", "a.test", "/other");
    cluster.gateway("shop/g", https("https", "a.test"));
    var result = cluster.translate();
    assertThat(result.getSecure("a.test", "a.test", "/admin")).isEqualTo("shop/web:80");
    assertThat(result.getSecure("a.test", "a.test", "/other")).isEqualTo("default/web:80");
    assertThat(result.handshake("a.test")).isEqualTo("default/tls");
  }

  @Test
  void gatewayCanShareHostsAndRemainsOwner() {
    Gateway owner = cluster.gateway("default/g", https("https", "a.test"));
    owner.getMetadata().setAnnotations(Map.of("kontiki.io/allowed-namespaces", "shop"));
    cluster.ingress("shop/i", "a.test", "/");
    Gateway guest = cluster.gateway("shop/g", https("https", "a.test"));
    var result = cluster.translate();
    assertThat(result.getSecure("a.test", "a.test", "/")).isEqualTo("shop/web:80");
    assertThat(result.handshake("a.test")).isEqualTo("default/tls");

    guest.setStatus(result.status("shop/g", GatewayStatus.class));
    cluster.history = HostClaimHistory.NONE;
    assertThat(cluster.translate().listener("default/g", 0))
        .as("after a restart")
        .contains("Accepted=True");
  }

  @Test
  void wideListenerDoesNotDelegateHostsOfNarrowerOnes() {
    cluster.gateway(
        "default/open",
        """
        {'name': 'all', 'port': 80, 'protocol': 'HTTP', 'hostname': '*.test', 'allowedRoutes': {'namespaces': {'from': 'All'}}},
        {'name': 'a', 'port': 80, 'protocol': 'HTTP', 'hostname': 'a.test'}
        """);
    cluster.gateway(
        "default/private", "{'name': 'b', 'port': 80, 'protocol': 'HTTP', 'hostname': 'b.test'}");
    cluster.route("shop/r", "default/open", ALL_PATHS);
    var result = cluster.translate();
    assertThat(List.of("a.test", "b.test", "c.test"))
        .map(host -> result.get(host, "/"))
        .containsExactly("404", "404", "shop/web:80");
  }

  private static String validation(String reference) {
    return "'tls': {'frontend': {'default': {'validation': {'caCertificateRefs': [%s]}}}}"
        .formatted(reference);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret.test", "*.test", ""})
  void clientValidationCannotBeBypassedWithAnotherHandshake(String hostname) {
    cluster.caCertificates.put("default/ca", "PEM");
    cluster.caCertificates.put("shop/ca", "OTHER");
    cluster.gateway("default/g", https("https", hostname), validation(CA));
    cluster.route("default/r", "default/g", ALL_PATHS);
    cluster.ingress("default/i", "secret.test", "/ingress");
    cluster.ingress("shop/i", "ingress.example", "/ingress");
    cluster.gateway("shop/g", https("https", "own-ca.example"), validation(CA));
    var result = cluster.translate();
    assertThat(result.handshake("secret.test")).isEqualTo("default/tls PEM");
    assertThat(result.getSecure("secret.test", "secret.test", "/")).isEqualTo("default/web:80");
    for (String serverName : List.of("ingress.example", "own-ca.example")) {
      assertThat(result.getSecure(serverName, "secret.test", "/")).isEqualTo("421");
      assertThat(result.getSecure(serverName, "secret.test", "/ingress")).isEqualTo("421");
      assertThat(result.getSecure(serverName, serverName, "/")).isEqualTo("404");
    }
  }

  @Test
  void olderListenerForSameHostDoesNotBypassClientValidation() {
    cluster.caCertificates.put("default/ca", "PEM");
    cluster.gateway("default/open", https("https", "a.test"));
    cluster.gateway("default/closed", https("https", "a.test"), validation(CA));
    cluster.route("default/r", "default/closed", ALL_PATHS);
    assertThat(cluster.translate().getSecure("a.test", "a.test", "/")).isEqualTo("404");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'group': '', 'kind': 'ConfigMap', 'name': 'missing'}",
        "{'group': '', 'kind': 'Secret', 'name': 'ca'}",
        "{'group': '', 'kind': 'ConfigMap', 'name': 'ca', 'namespace': 'shop'}"
      })
  void unusableCaFailsClosed(String reference) {
    cluster.caCertificates.putAll(Map.of("default/ca", "PEM", "shop/ca", "PEM"));
    cluster.gateway("default/g", https("https", "a.test"), validation(reference));
    cluster.route("default/r", "default/g", ALL_PATHS);
    cluster.ingress("default/i", "a.test", "/");
    var result = cluster.translate();
    assertThat(result.getSecure("a.test", "a.test", "/")).isEqualTo("503");
    assertThat(result.listener("default/g", 0))
        .contains("Accepted=False/NoValidCACertificate", "ResolvedRefs=False", "Programmed=False");
  }

  @Test
  void perPortValidationOverridesDefault() {
    cluster.caCertificates.putAll(Map.of("default/ca", "DEFAULT", "shop/ca", "GRANTED"));
    cluster.add(
        ReferenceGrant.class,
        "shop/grant",
        """
        'from': [{'group': 'gateway.networking.k8s.io', 'kind': 'Gateway', 'namespace': 'default'}],
        'to': [{'group': '', 'kind': 'ConfigMap', 'name': 'ca'}]
        """);
    String tls =
        """
        'tls': {'frontend': {'default': {'validation': {'caCertificateRefs': [%s]}}, 'perPort': [{'port': 443, 'tls':
          {'validation': {'mode': '%s', 'caCertificateRefs': [{'kind': 'ConfigMap', 'name': 'ca', 'namespace': 'shop'}]}}}]}}
        """;
    cluster.gateway("default/a", https("https", "a.test"), tls.formatted(CA, "AllowValidOnly"));
    cluster.gateway(
        "default/b", https("https", "b.test"), tls.formatted(CA, "AllowInsecureFallback"));
    var result = cluster.translate();
    assertThat(result.handshake("a.test")).isEqualTo("default/tls GRANTED");
    assertThat(result.handshake("b.test")).isEqualTo("default/tls");
    assertThat(result.gateway("default/b")).contains("InsecureFrontendValidationMode=True");
  }
}
