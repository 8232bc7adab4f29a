package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how canary Ingresses share the requests of their main Ingress. */
class CanaryIngressTest {
  private final IngressFixture cluster = new IngressFixture().service("a/canary", "10.244.0.3");

  private RoutingDecision.Forward forward(int random, Map<String, String> headers) {
    return (RoutingDecision.Forward) cluster.decide("http://h/app/x", "10.0.0.1", random, headers);
  }

  /** Returns how many of 200 requests go to a canary. */
  private long share(Map<String, String> headers) {
    return IntStream.range(0, 200)
        .filter(random -> forward(random, headers).backend().name().contains("/canary:"))
        .count();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          canary-weight=0                                                     |        |                | 0
          canary-weight=5                                                     |        |                | 10
          canary-weight=150                                                   |        |                | 200
          canary-weight=5 canary-weight-total=200                             |        |                | 5
          canary-weight=5 canary-weight-total=10                              |        |                | 10
          canary-by-header=X-C                                                | always |                | 200
          canary-by-header=X_C canary-weight=100                              | never  |                | 0
          canary-by-header=X-C canary-weight=5                                | other  |                | 10
          canary-by-header=X-C canary-by-header-value=v                       | v      |                | 200
          canary-by-header=X-C canary-by-header-value=v                       | always |                | 0
          canary-by-header=X-C canary-by-header-value=v canary-weight=5       | never  |                | 10
          canary-by-header=X-C canary-by-header-pattern=b+c                   | abbcd  |                | 200
          canary-by-header=X-C canary-by-header-pattern=^b                    | abbcd  |                | 0
          canary-by-cookie=c                                                  |        | a=b; c=always  | 200
          canary-by-cookie=c                                                  |        | C=always       | 200
          canary-by-cookie=c canary-weight=100                                |        | c=never        | 0
          canary-by-cookie=c                                                  |        | cc=always      | 0
          canary-by-cookie=c canary-by-header=X-C                             | never  | c=always       | 0
          canary-by-cookie=c canary-by-header=X-C                             | other  | c=always       | 200
          """)
  void headerThenCookieThenWeightDecide(
      String annotations, String header, String cookie, int expected) {
    cluster.ingress("a/canary", "h/app*", ("canary=true " + annotations).split(" ", -1));
    cluster.ingress("a/web", "h/app*");
    Map<String, String> headers = new HashMap<>();
    headers.put("x-c", header);
    headers.put("cookie", cookie);
    assertThat(share(headers)).isEqualTo(expected);
    assertThat(cluster.plan().problems()).isEmpty();
  }

  /** Argo Rollouts writes no other annotations, and Flagger copies all of them. */
  @Test
  void hasTheSettingsOfItsMainIngress() {
    String restriction = "allowlist-source-range=10.0.0.0/8";
    cluster.ingress(
        "a/web", "h/app/(.*)", "rewrite-target=/$1", "backend-protocol=HTTPS", restriction);
    cluster.ingress(
        "a/canary",
        "h/app/(.*)",
        "canary=true",
        "canary-weight=100",
        restriction,
        "rewrite-target=/");
    assertThat(cluster.get("http://h/app/x", "10.0.0.1")).isEqualTo("a/canary /x");
    assertThat(forward(0, Map.of()).backend().tls()).isPresent();
    assertThat(cluster.get("http://h/app/x")).isEqualTo("403");
    assertThat(cluster.events("a/canary"))
        .startsWith("AnnotationUnused")
        .contains("rewrite-target")
        .doesNotContain("allowlist");
  }

  @Test
  void sessionStaysOnItsSide() {
    cluster.ingress("a/web", "h/app*", "affinity=cookie");
    cluster.ingress("a/canary", "h/app*", "canary=true", "canary-weight=50");
    for (int random : new int[] {0, 99}) {
      RoutingDecision.Forward first = forward(random, Map.of());
      String cookie =
          first
              .affinity()
              .orElseThrow()
              .setCookie(
                  RoutingRequestAttributes.of(false, "GET", "h", "/", _ -> Optional.empty()),
                  first.backend().endpoints().getFirst())
              .value();
      assertThat(share(Map.of("cookie", cookie))).isEqualTo(random == 0 ? 0 : 200);
    }
  }

  @Test
  void canaryWithoutPodsOrValidWeightGetsNothing() {
    cluster.add(Service.class, "b/canary", "'spec': {'ports': [{'port': 80}]}");
    cluster.ingress("b/web", "b/*");
    cluster.ingress("b/canary", "b/*", "canary=true", "canary-weight=100");
    assertThat(cluster.get("http://b/")).isEqualTo("b/web /");
    cluster.ingress("a/web", "h/app*");
    cluster.ingress("a/canary", "h/app*", "canary=true", "canary-weight=5%", "canary-by-cookie=c");
    assertThat(share(Map.of())).isZero();
    assertThat(share(Map.of("cookie", "c=always"))).isEqualTo(200);
    assertThat(cluster.events("a/canary"))
        .startsWith("AnnotationIgnored")
        .contains("canary-weight");
  }

  @Test
  void needsAMainIngressThatItMayJoin() {
    String[] all = {"canary=true", "canary-weight=100"};
    cluster.ingress("a/web", "h/app*");
    cluster.ingress("a/any", "/any*");
    cluster.ingress("a/closed", "h/closed*", "satisfy=any");
    cluster.ingress("a/path", "h/other*", all);
    Ingress exact = cluster.ingress("a/type", "h/app", all);
    exact.getSpec().getRules().getFirst().getHttp().getPaths().getFirst().setPathType("Exact");
    cluster.ingress("a/bypass", "h/closed*", all);
    cluster.ingress("b/hostless", "/any*", all);
    cluster.ingress("b/foreign", "h/app*", all);
    cluster.ingress("a/canary", "h/app*", "canary=true", "canary-weight=5");
    cluster.ingress("a/second", "h/app*", all);
    assertThat(share(Map.of())).isEqualTo(10);
    assertThat(cluster.get("http://h/other")).isEqualTo("404");
    assertThat(cluster.get("http://h/closed")).isEqualTo("503");
    assertThat(cluster.get("http://x/any")).isEqualTo("a/any /any");
    assertThat(cluster.events("b/foreign")).startsWith("HostConflict");
    for (String unused : new String[] {"a/path", "a/type", "a/bypass", "b/hostless", "a/second"}) {
      assertThat(cluster.events(unused)).startsWith("CanaryUnused");
    }
  }
}
