package kontiki.node.gateway.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.node.gateway.objects.IngressFixture;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * ingress-nginx wrote the text of Ingresses into nginx's configuration. The gateway has no such
 * file; here the only injection target is an HTTP header.
 */
class IngressInjectionTest {
  private final IngressFixture cluster = new IngressFixture();

  /**
   * CVE-2021-25746, CVE-2023-5044, CVE-2024-7646, CVE-2025-1098, CVE-2025-24514, CVE-2025-15566,
   * CVE-2026-1580, CVE-2026-3288 and CVE-2026-4342.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "permanent-redirect=https://a.example/",
        "temporal-redirect=https://a.example/",
        "rewrite-target=/a",
        "app-root=/a",
        "upstream-vhost=a",
        "x-forwarded-prefix=/a",
        "mirror-target=https://a.example/",
        "mirror-host=a",
        "auth-url=https://a.example/",
        "auth-method=GET",
        "auth-signin=https://a.example/",
        "auth-signin-redirect-param=a",
        "auth-request-redirect=/a",
        "auth-response-headers=A",
        "auth-proxy-set-headers=a",
        "auth-realm=a",
        "cors-allow-headers=A",
        "cors-allow-methods=GET",
        "cors-expose-headers=A",
        "cors-allow-origin=https://a.example",
        "session-cookie-name=a",
        "session-cookie-path=/a",
        "session-cookie-domain=a"
      })
  void annotationsCannotInjectLineBreaks(String annotation) {
    for (String lineBreak : List.of("\r", "\n", "\0")) {
      IngressFixture both = new IngressFixture().secret("a/users", "auth", "ann:{PLAIN}x");
      both.ingress("b/web", "other/*");
      both.ingress(
          "a/web",
          "own/*",
          "enable-cors=true",
          "affinity=cookie",
          "auth-url=https://a.example/",
          "auth-signin=https://a.example/",
          "auth-type=basic",
          "auth-secret=users",
          annotation + ";}#" + lineBreak + "injected");
      assertThat(both.plan().routes().toString()).doesNotContain(lineBreak + "injected");
      assertThat(both.plan().problems()).containsOnlyKeys("a/web");
      assertThat(both.get("http://other/")).isEqualTo("b/web /");
    }
  }

  /** CVE-2021-25742, CVE-2023-5043 and CVE-2025-1097. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "configuration-snippet",
        "server-snippet",
        "auth-snippet",
        "stream-snippet",
        "modsecurity-snippet",
        "auth-tls-match-cn"
      })
  void nginxConfigurationBlocksTheRoute(String annotation) {
    cluster.ingress("a/web", "own/*", annotation + "=return 200;");
    assertThat(cluster.get("http://own/")).isEqualTo("503");
  }

  /** CVE-2021-25745, CVE-2021-25748, CVE-2022-4886 and CVE-2026-24512. */
  @ParameterizedTest
  @ValueSource(strings = {"use-regex=true", "use-regex=false"})
  void pathIsOnlyMatchedAgainstRequests(String annotation) {
    cluster.ingress("b/web", "other/*");
    cluster.ingress("a/web", "own/a{ }\\nlocation /files { alias /; } #", annotation);
    assertThat(cluster.get("http://own/files/a")).isIn("404", "503");
    assertThat(cluster.get("http://other/files/a")).isEqualTo("b/web /files/a");
  }

  /** CVE-2020-8553 (namespace and name were joined with a hyphen) and CVE-2025-24513. */
  @Test
  void readsPasswordsOnlyFromIngressNamespace() {
    cluster.secret("a-b/c", "auth", "ann:{PLAIN}x").secret("a/b-c", "auth", "bob:{PLAIN}y");
    cluster.ingress("a-b/web", "one/*", "auth-type=basic", "auth-secret=c");
    cluster.ingress("a/web", "two/*", "auth-type=basic", "auth-secret=b-c");
    cluster.ingress("a/dots", "three/*", "auth-type=basic", "auth-secret=../a-b/c");
    cluster.ingress("a/foreign", "four/*", "auth-type=basic", "auth-secret=a-b/c");
    assertThat(access("one").basic().orElseThrow().users()).containsOnlyKeys("ann");
    assertThat(access("two").basic().orElseThrow().users()).containsOnlyKeys("bob");
    assertThat(cluster.get("http://three/")).isEqualTo("503");
    assertThat(cluster.get("http://four/")).isEqualTo("503");
  }

  private RouteAccessRestrictions access(String host) {
    return ((RoutingDecision.Authenticate) cluster.decide("http://" + host + "/", "192.0.2.1"))
        .access();
  }
}
