package kontiki.node.gateway.gatewayapi;

import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.HTTP;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.TO_WEB;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.https;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * An object that exceeds its namespace's quota gets a condition. Older objects and other namespaces
 * are served.
 */
class QuotasTest {
  private final GatewayApiFixture cluster = new GatewayApiFixture();

  private static String times(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(", "));
  }

  private GatewayApiFixture.Result withBystander() {
    cluster.gateway(
        "shop/g", "{'name': 'http', 'port': 80, 'protocol': 'HTTP', 'hostname': 'shop.test'}");
    cluster.route(
        "shop/r",
        "shop/g",
        "'rules': [{'matches': [{'path': {'type': 'RegularExpression', 'value': '/.*'}}], "
            + TO_WEB
            + "}]");
    var result = cluster.translate();
    assertThat(result.get("shop.test", "/")).isEqualTo("shop/web:80");
    return result;
  }

  @Test
  void limitsRouteEntries() {
    cluster.gateway(
        "default/g",
        times(64, "{'name': 'l%d', 'port': 80, 'protocol': 'HTTP', 'hostname': 'h%<d.test'}"));
    for (String name : List.of("a", "b", "c")) {
      cluster.route(
          "default/" + name,
          "default/g",
          "'rules': [{'matches': [%s], %s}]"
              .formatted(times(128, "{'path': {'value': '/%d'}}"), TO_WEB));
    }
    var result = withBystander();
    assertThat(result.route("default/b")).contains("Accepted=True");
    assertThat(result.route("default/c"))
        .contains("Accepted=False", "more than 20000 combinations");
  }

  @Test
  void limitsRegularExpressions() {
    cluster.gateway("default/g", HTTP);
    cluster.route(
        "default/r",
        "default/g",
        "'rules': [%s]"
            .formatted(
                times(
                    30,
                    "{'matches': [{'path': {'type': 'RegularExpression', 'value':"
                        + " '/%d/(a{900})?'}}], "
                        + TO_WEB
                        + "}")));
    var result = withBystander();
    assertThat(result.get("a", "/0/")).isEqualTo("default/web:80");
    assertThat(result.get("a", "/29/")).isEqualTo("500");
    assertThat(result.route("default/r")).contains("exceed 20000 instructions");
  }

  @Test
  void limitsListeners() {
    for (int i = 0; i <= GatewayReader.MAX_LISTENERS_PER_NAMESPACE / 64; i++) {
      cluster.gateway(
          "default/g" + i,
          times(64, "{'name': 'l%d', 'port': 80, 'protocol': 'HTTP', 'hostname': 'h%<d.test'}"));
    }
    var result = withBystander();
    assertThat(result.gateway("default/g15")).contains("Accepted=True");
    assertThat(result.gateway("default/g16"))
        .contains("Accepted=False", "more than 1024 listeners");
  }

  @Test
  void limitsDedicatedAddresses() {
    cluster.assignsAddresses = true;
    for (int i = 0; i <= GatewayAddressPlanner.MAX_ADDRESSES_PER_NAMESPACE; i++) {
      cluster.gateway("default/g" + i, "{'name': 'http', 'port': 8080, 'protocol': 'HTTP'}");
    }
    var result = withBystander();
    assertThat(result.translation().dedicatedAddresses())
        .hasSize(GatewayAddressPlanner.MAX_ADDRESSES_PER_NAMESPACE);
    assertThat(result.listener("default/g32", 0)).contains("Accepted=False/PortUnavailable");
  }

  @Test
  void limitsCaCertificates() {
    for (int i = 0; i < 9; i++) {
      cluster.caCertificates.put("default/ca" + i, "x".repeat(GatewayCaBundlePoller.MAX_BYTES));
      cluster.gateway(
          "default/g" + i,
          https("https", i + ".test"),
          "'tls': {'frontend': {'default': {'validation': {'caCertificateRefs': [{'kind': 'ConfigMap', 'name': 'ca%d'}]}}}}"
              .formatted(i));
    }
    var result = withBystander();
    assertThat(result.listener("default/g7", 0)).contains("Accepted=True");
    assertThat(result.listener("default/g8", 0))
        .contains("Accepted=False", "bytes of CA certificates");
  }
}
