package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.Collections;
import java.util.List;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the Ingresses of one namespace cannot affect other namespaces or reach the node. */
class IngressIsolationTest {
  private final IngressFixture cluster = new IngressFixture();

  @Test
  void oldestIngressOwnsHost() {
    cluster.ingress("a/shop", "shop.example/shop*");
    cluster
        .ingress("b/longer", "shop.example/shop/pay*")
        .getSpec()
        .setTls(List.of(new IngressTLS(List.of("shop.example"), "own")));
    cluster.ingress("b/wild", "*.example/*");
    cluster.ingress("b/any", "/*");
    cluster.ingress("a/late", "late.example/*");
    assertThat(cluster.get("http://shop.example/shop/pay")).isEqualTo("a/shop /shop/pay");
    assertThat(cluster.get("http://shop.example/else")).isEqualTo("404");
    assertThat(cluster.get("http://late.example/")).isEqualTo("b/wild /");
    assertThat(cluster.get("http://unowned/")).isEqualTo("b/any /");
    assertThat(IngressHostReader.certificates(cluster.of(Ingress.class), cluster.owners()))
        .isEmpty();
    assertThat(cluster.events("b/longer")).startsWith("HostConflict").contains("shop.example");
    assertThat(cluster.events("a/late")).startsWith("HostConflict");
    assertThat(cluster.events("a/shop") + cluster.events("b/wild")).isEmpty();
  }

  @Test
  void ownerOrClassCanShareHost() {
    cluster.ingress("a/web", "h/*", "kontiki.io/allowed-namespaces=x, b");
    cluster.ingress("b/api", "h/api*");
    cluster.ingress("c/docs", "h/docs*", "kontiki.io/allowed-namespaces=*");
    assertThat(cluster.get("http://h/api")).isEqualTo("b/api /api");
    assertThat(cluster.get("http://h/docs")).isEqualTo("a/web /docs");
    cluster.ingress("a/second", "h/second*");
    cluster
        .of(IngressClass.class)
        .getFirst()
        .getMetadata()
        .getAnnotations()
        .put("kontiki.io/allowed-namespaces", "*");
    assertThat(cluster.get("http://h/docs")).isEqualTo("c/docs /docs");
  }

  @Test
  void defaultBackendServesOnlyItsOwnHosts() {
    for (String key : List.of("a/one", "b/two")) {
      Ingress ingress = cluster.ingress(key, key.substring(2) + "/api*");
      ingress
          .getSpec()
          .setDefaultBackend(
              ingress.getSpec().getRules().getFirst().getHttp().getPaths().getFirst().getBackend());
    }
    cluster.ingress("b/three", "three/api*");
    assertThat(cluster.get("http://unowned/x")).isEqualTo("404");
    cluster
        .service("c/rest", "10.244.0.9")
        .add(
            Ingress.class,
            "c/rest",
            "'spec': {'defaultBackend': %s}".formatted(IngressFixture.backend("rest")));
    assertThat(List.of("one", "two", "three", "unowned"))
        .map(host -> cluster.get("http://" + host + "/x"))
        .containsExactly("a/one /x", "b/two /x", "404", "c/rest /x");
  }

  @Test
  void reportsShadowedPath() {
    cluster.ingress("a/open", "h/*");
    cluster.ingress("a/closed", "h/*", "allowlist-source-range=10.0.0.0/8");
    assertThat(cluster.events("a/closed")).startsWith("PathConflict");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db.example.test",
        "127.0.0.1",
        "::ffff:127.0.0.1",
        "0.0.0.0",
        "::",
        "169.254.1.1",
        "fe80::1",
        "0000010.0.0.1.1"
      })
  void rejectsReservedEndpointAddresses(String address) {
    cluster.service("a/web", address).ingress("a/web", "h/*");
    cluster.ingress("b/good", "good/*");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.events("a/web")).startsWith("BackendUnavailable");
    assertThat(cluster.get("http://good/")).isEqualTo("b/good /");
  }

  private String alias(String name, String externalName) {
    cluster.add(
        Service.class,
        "a/" + name,
        "'spec': {'type': 'ExternalName', 'externalName': '%s'}".formatted(externalName));
    cluster.ingress("a/" + name, name + "/*");
    return cluster.decide("http://" + name + "/", "192.0.2.1") instanceof RoutingDecision.Forward to
        ? to.backend().endpoints().toString()
        : cluster.events("a/" + name);
  }

  @Test
  void crossNamespaceExternalNameNeedsConsent() {
    cluster.service("a/own", "10.244.0.1").service("b/private", "10.244.0.2");
    cluster.service("b/shared", "10.244.0.3", "kontiki.io/allowed-namespaces=a");
    assertThat(alias("one", "own.a.svc.cluster.local.")).isEqualTo("[/10.244.0.1:8080]");
    assertThat(alias("two", "shared.b.svc.cluster.local")).isEqualTo("[/10.244.0.3:8080]");
    assertThat(alias("three", "private.b.svc.cluster.local"))
        .contains("kontiki.io/allowed-namespaces");
    assertThat(alias("four", "www.example.com")).isEqualTo("[www.example.com/<unresolved>:80]");
    assertThat(alias("five", "127.0.0.1")).contains("loopback");
    assertThat(alias("loop", "loop.a.svc")).startsWith("BackendUnavailable");
  }

  @Test
  void oversizedOrInvalidIngressBlocksOnlyItsOwnHosts() {
    var many = cluster.ingress("a/many", "many/x*").getSpec().getRules().getFirst().getHttp();
    many.setPaths(Collections.nCopies(IngressTranslator.MAX_PATHS + 1, many.getPaths().getFirst()));
    var heavy =
        cluster
            .ingress("a/heavy", "heavy/x{900}", "use-regex=true")
            .getSpec()
            .getRules()
            .getFirst()
            .getHttp();
    heavy.setPaths(Collections.nCopies(200, heavy.getPaths().getFirst()));
    cluster
        .ingress("a/broken", "broken/*")
        .getSpec()
        .getRules()
        .getFirst()
        .getHttp()
        .setPaths(List.of(new HTTPIngressPath()));
    cluster.ingress("b/good", "good/.*", "use-regex=true");
    for (String name : List.of("many", "heavy", "broken")) {
      assertThat(cluster.get("http://" + name + "/any")).isEqualTo("503");
      assertThat(cluster.events("a/" + name)).startsWith("Blocked");
    }
    assertThat(cluster.get("http://good/")).isEqualTo("b/good /");
  }

  @Test
  void limitsRegexCostPerRequest() {
    cluster.ingress("a/other", "other/[ab]{900}", "use-regex=true");
    assertThat(cluster.get("http://other/" + "a".repeat(900))).startsWith("a/other");
    assertThat(cluster.get("http://other/" + "a".repeat(30_000))).isEqualTo("414");
  }

  @Test
  void limitsAndCountsCapturingGroups() {
    cluster.ingress("a/groups", "groups/" + "(.*)".repeat(190), "rewrite-target=/$1");
    cluster.ingress("a/match", "match/" + ".*".repeat(100), "use-regex=true");
    cluster.ingress("a/capture", "capture/(.*)" + ".*".repeat(100), "rewrite-target=/$1");
    assertThat(cluster.events("a/groups")).startsWith("Blocked").contains("groups");
    assertThat(cluster.get("http://match/" + "a".repeat(10_000))).startsWith("a/match");
    assertThat(cluster.get("http://capture/" + "a".repeat(10_000))).isEqualTo("414");
  }

  @Test
  void hundredOrdinaryPatternsServeLongPath() {
    for (int i = 100; i < 200; i++) {
      cluster.ingress(
          "a/s" + i,
          "h/service-" + i + "(/|$)(.*)",
          "rewrite-target=/$2",
          "denylist-source-range=10.0.0.0/8");
    }
    assertThat(cluster.get("http://h/service-199/" + "a".repeat(2_000))).startsWith("a/s199");
  }

  @Test
  void oversizedIngressWithoutHostBlocksOnlyItsOwnPaths() {
    String path = "/" + "x".repeat(IngressTranslator.MAX_PATH_LENGTH);
    cluster.ingress("b/web", "/*");
    cluster.ingress("a/long", path);
    var heavy =
        cluster
            .ingress("c/heavy", "/heavy/y{900}", "use-regex=true")
            .getSpec()
            .getRules()
            .getFirst()
            .getHttp();
    heavy.setPaths(Collections.nCopies(200, heavy.getPaths().getFirst()));
    assertThat(List.of("/", path, "/heavy/y"))
        .map(one -> cluster.get("http://h" + one))
        .containsExactly("b/web /", "503", "503");
  }

  @Test
  void crossNamespaceAuthUrlNeedsConsentUnlessSetByClass() {
    cluster.service("sso/auth", "10.244.1.1", "kontiki.io/allowed-namespaces=b");
    cluster
        .of(IngressClass.class)
        .getFirst()
        .getMetadata()
        .getAnnotations()
        .put(NginxAnnotationReader.PREFIX + "auth-url", "http://auth.sso.svc/check");
    cluster.ingress("a/web", "a/*", "auth-url=http://auth.sso.svc/$request_uri");
    cluster.ingress("b/web", "b/*", "auth-url=http://auth.sso.svc/$request_uri");
    cluster.ingress("c/web", "c/*");
    assertThat(List.of("a", "b", "c"))
        .map(host ->
            (RoutingDecision.Authenticate) cluster.decide("http://" + host + "/", "192.0.2.1"))
        .map(first ->
            (RouteAccessRestrictions.Server.Fixed) first.access().external().orElseThrow().server())
        .map(server -> server.backend().endpoints().size())
        .containsExactly(0, 1, 1);
    assertThat(cluster.events("a/web"))
        .endsWith(
            "kontiki ctl -n sso annotate --overwrite service auth"
                + " kontiki.io/allowed-namespaces=a,b");
  }
}
