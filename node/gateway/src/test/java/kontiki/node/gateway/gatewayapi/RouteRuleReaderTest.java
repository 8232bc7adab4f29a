package kontiki.node.gateway.gatewayapi;

import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.HTTP;
import static kontiki.node.gateway.gatewayapi.GatewayApiFixture.TO_WEB;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.HttpModifiers.Operation;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteRuleReaderTest {
  private static final String ADMIN = "'matches': [{'path': {'value': '/admin'}}]";

  private final GatewayApiFixture cluster = new GatewayApiFixture();

  /** Uses a route with a catch-all rule followed by this rule. */
  private GatewayApiFixture.Result with(String rule) {
    cluster.gateway("default/g", HTTP);
    cluster.route("default/r", "default/g", "'rules': [{%s}, {%s}]".formatted(TO_WEB, rule));
    return cluster.translate();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"konghq.com/plugins", "nginx.ingress.kubernetes.io/whitelist-source-range"})
  void annotationThatRestrictsAccessBlocksItsRouteOrGateway(String key) {
    var gateway = cluster.gateway("default/g", HTTP).getMetadata();
    var route =
        cluster.route("default/r", "default/g", "'rules': [{" + TO_WEB + "}]").getMetadata();
    route.setAnnotations(Map.of(key, "x"));
    assertThat(cluster.translate().get("a", "/")).isEqualTo("500");
    assertThat(cluster.translate().route("default/r")).contains(key);
    route.setAnnotations(Map.of(key, "x", "kontiki.io/ignore-restrictions", key));
    assertThat(cluster.translate().get("a", "/")).isEqualTo("default/web:80");
    gateway.setAnnotations(Map.of(key, "x"));
    assertThat(cluster.translate().get("a", "/")).isEqualTo("404");
    assertThat(cluster.translate().gateway("default/g")).contains(key);
  }

  @ParameterizedTest
  @CsvSource({
    "load-balancer-source-ranges, 10.0.0.0/8, 404",
    "aws-load-balancer-internal, true, 404",
    "aws-load-balancer-scheme, internal, 404",
    "aws-load-balancer-scheme, internet-facing, default/web:80",
    "aws-load-balancer-name, web, default/web:80"
  })
  void restrictedLoadBalancerBlocksItsGateway(String name, String value, String outcome) {
    String key = "service.beta.kubernetes.io/" + name;
    var gateway =
        cluster.gateway(
            "default/g",
            HTTP,
            "'infrastructure': {'annotations': {'%s': '%s'}}".formatted(key, value));
    cluster.route("default/r", "default/g", "'rules': [{" + TO_WEB + "}]");
    assertThat(cluster.translate().get("a", "/")).isEqualTo(outcome);
    gateway.getMetadata().setAnnotations(Map.of("kontiki.io/ignore-restrictions", key));
    assertThat(cluster.translate().get("a", "/")).isEqualTo("default/web:80");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type': 'ExtensionRef', 'extensionRef': {'group': 'x.io', 'kind': 'Auth', 'name': 'a'}}",
        "{'type': 'ExternalAuth', 'externalAuth': {'protocol': 'HTTP'}}",
        "{'type': 'RequestMirror'}",
        "{'type': 'RequestHeaderModifier', 'requestHeaderModifier': {'remove':"
            + " ['X-Kontiki-Hops']}}",
        "{'type': 'URLRewrite', 'urlRewrite': {'future': true}}",
        "{'type': 'RequestRedirect', 'requestRedirect': {}}, {'type': 'ExtensionRef'}",
        "{'type': 'ResponseHeaderModifier', 'responseHeaderModifier': {'set': [{'name': 'a',"
            + " 'value': 'b\\r"
            + "\\n"
            + "c: d'}]}}",
        "{'type': 'RequestHeaderModifier', 'requestHeaderModifier': {'add': [{'name': 'a b',"
            + " 'value': 'c'}]}}",
        "{'type': 'RequestHeaderModifier', 'requestHeaderModifier': {'remove':"
            + " ['Content-Length']}}",
        "{'type': 'URLRewrite', 'urlRewrite': {'path': {'type': 'ReplaceFullPath',"
            + " 'replaceFullPath': '/a\\r"
            + "\\n"
            + "b'}}}",
        "{'type': 'RequestRedirect', 'requestRedirect': {'path': {'type': 'ReplacePrefixMatch',"
            + " 'replacePrefixMatch': '/a\\n"
            + "b'}}}",
        "{'type': 'RequestRedirect', 'requestRedirect': {'path': {'type': 'ReplaceFullPath',"
            + " 'replaceFullPath': '.other.test'}}}"
      })
  void unusableFilterRejectsItsRequests(String filter) {
    var result =
        with(
            """
            %s, %s, 'filters': [%s]},
            {'matches': [{'path': {'value': '/backend'}}], 'backendRefs': [{'name': 'web', 'port': 80, 'filters': [%3$s]}]
            """
                .formatted(ADMIN, TO_WEB, filter));
    assertThat(result.get("a", "/admin/x")).isEqualTo("500");
    assertThat(result.get("a", "/backend")).isEqualTo("500");
    assertThat(result.get("a", "/")).isEqualTo("default/web:80");
    assertThat(result.route("default/r"))
        .contains(
            "PartiallyInvalid=True/UnsupportedValue",
            "spec.rules[1].filters",
            "spec.rules[2].backendRefs[0].filters");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ADMIN + ", 'future': {}",
        ADMIN + ", 'timeouts': {'request': 'soon'}",
        "'matches': [{'path': {'value': '/admin'}, 'future': 1}]",
        "'matches': [{'path': {'value': '/admin'}, 'headers': [{'type': 'RegularExpression',"
            + " 'name': 'x', 'value': '(a'}]}]",
        "'matches': [{'path': {'type': 'RegularExpression', 'value': '/admin(?!x).*'}}]",
        "'matches': [{'path': {'type': 'RegularExpression', 'value': '/((a{1000}){1000}){100}'}}]",
        "'matches': [{'path': {'type': 'Glob', 'value': '/adm*'}}]",
        "'matches': [{'path': {'value': '/%61dmin'}}], 'filters': [{'type': 'ExtensionRef'}]"
      })
  void unsupportedRuleDoesNotFallThroughToWiderRule(String rule) {
    var result = with(rule + ", " + TO_WEB);
    assertThat(result.get("a", "/admin/x")).isEqualTo("500");
    assertThat(result.route("default/r")).contains("PartiallyInvalid=True/UnsupportedValue");
  }

  @Test
  void invalidRegexDoesNotBlockUnrelatedPaths() {
    assertThat(
            with("'matches': [{'path': {'type': 'RegularExpression', 'value': '/admin(?!x)'}}]")
                .get("a", "/shop"))
        .isEqualTo("default/web:80");
  }

  @Test
  void reportsMissingServicePort() {
    assertThat(with(ADMIN + ", 'backendRefs': [{'name': 'web', 'port': 81}]").route("default/r"))
        .contains("ResolvedRefs=False/BackendNotFound", "no such port");
  }

  @Test
  void unknownRouteFieldRejectsAllRequests() {
    cluster.gateway("default/g", HTTP);
    cluster.route("default/r", "default/g", "'future': true, 'rules': [{" + TO_WEB + "}]");
    var result = cluster.translate();
    assertThat(result.get("a", "/")).isEqualTo("500");
    assertThat(result.route("default/r"))
        .contains("Accepted=False/UnsupportedValue spec.future is not supported");
  }

  @Test
  void regexMustMatchWholeValue() {
    var result =
        with(
            """
            'matches': [{'path': {'type': 'RegularExpression', 'value': '/v[0-9]+/items'}},
              {'queryParams': [{'type': 'RegularExpression', 'name': 'q', 'value': 'a+'}]}],
            'backendRefs': [{'name': 'next', 'port': 80}]
            """);
    assertThat(List.of("/v12/items", "/v12/items/7", "/x?q=aaa", "/x?q=aab"))
        .map(target -> result.get("a", target))
        .containsExactly("default/next:80", "default/web:80", "default/next:80", "default/web:80");
  }

  @Test
  void appliesTimeoutsAndBackendFilters() {
    var result =
        with(
            ADMIN
                + """
                , 'timeouts': {'request': '1m30s', 'backendRequest': '500ms'}, 'retry': {'attempts': 2},
                'backendRefs': [{'name': 'next', 'port': 80, 'filters': [
                  {'type': 'RequestHeaderModifier', 'requestHeaderModifier': {'set': [{'name': 'a', 'value': 'b'}]}}]}]
                """);
    RoutingDecision.Forward forward = (RoutingDecision.Forward) result.decide("a", "/admin");
    assertThat(forward.timeouts())
        .isEqualTo(
            RouteTimeouts.of(
                Optional.of(Duration.ofSeconds(90)), Optional.of(Duration.ofMillis(500))));
    assertThat(forward.changes().request())
        .containsExactly(new HeaderChange(Operation.SET, "a", "b"));
    assertThat(result.route("default/r"))
        .contains("IgnoredFields=True/UnsupportedValue spec.rules[1].retry");
  }

  @Test
  void modifiesRedirectHeaders() {
    var result =
        with(
            ADMIN
                + """
                , 'filters': [{'type': 'RequestRedirect', 'requestRedirect': {'scheme': 'https'}},
                  {'type': 'ResponseHeaderModifier', 'responseHeaderModifier': {'add': [{'name': 'a', 'value': 'b'}]}}]
                """);
    assertThat(((RoutingDecision.Redirect) result.decide("a", "/admin")).headers())
        .containsExactly(new HeaderChange(Operation.ADD, "a", "b"));
  }
}
