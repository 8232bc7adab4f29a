package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restriction in an annotation is applied, or blocks all that it would have protected. */
class IngressRestrictionsTest {
  private static final String TRAEFIK = "traefik.ingress.kubernetes.io/";
  private static final String IGNORE = "kontiki.io/ignore-restrictions=";
  private static final String NGINX = NginxAnnotationReader.PREFIX;

  private final IngressFixture cluster = new IngressFixture();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "auth-tls-secret=a/ca",
        "auth-tls-secret=a/ca&canary=true",
        "auth-tls-verify-client=on",
        "auth-tls-match-cn=CN=ann",
        "server-snippet=deny all;",
        "server-snippet=location ~ (?!open) { deny all; }",
        "proxy-ssl-secret=a/ca&proxy-ssl-verify=on",
        TRAEFIK + "router.tls.options=clients",
        TRAEFIK + "router.middlewares=login&" + TRAEFIK + "router.priority=100",
        "haproxy-ingress.github.io/auth-tls-secret=ca",
        "alb.ingress.kubernetes.io/mutual-authentication=[]",
        "nginx.org/server-snippets=deny all;",
        "nginx.org/basic-auth-secret=users&nginx.org/mergeable-ingress-type=master"
      })
  void restrictionOfAHostBlocksTheHost(String annotations) {
    cluster.ingress("a/web", "h/*", "kontiki.io/allowed-namespaces=b");
    cluster.ingress("b/guest", "h/guest*");
    cluster.ingress("a/other", "other/*");
    cluster.ingress("a/admin", "h/admin*", annotations.split("&"));
    assertThat(List.of("/", "/guest", "/admin"))
        .map(path -> cluster.get("https://h" + path))
        .containsOnly("503");
    assertThat(cluster.get("https://other/")).isEqualTo("a/other /");
    assertThat(cluster.events("a/admin")).contains("Blocked: ").doesNotContain("a/admin");
    assertThat(cluster.events("b/guest")).startsWith("Blocked: ").contains("host h", "a/admin");
    assertThat(cluster.events("a/other")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"h.test/admin*", "*.test/admin*", "/admin*"})
  void namespaceCannotBlockWhatBelongsToAnother(String rule) {
    cluster.ingress("a/web", "h.test/*");
    cluster.ingress("a/any", "/any*");
    cluster.ingress("b/admin", rule, "auth-tls-secret=b/ca");
    assertThat(cluster.get("https://h.test/admin")).isEqualTo("a/web /admin");
    assertThat(cluster.get("https://192.0.2.9/any")).isEqualTo("a/any /any");
    assertThat(cluster.events("a/web") + cluster.events("a/any")).isEmpty();
  }

  @Test
  void rulesWithoutAHostAreBlockedInTheSameNamespace() {
    cluster.ingress("a/web", "/web*");
    cluster.ingress("a/admin", "/admin*", "auth-tls-secret=a/ca");
    assertThat(cluster.get("https://192.0.2.9/web")).isEqualTo("503");
    assertThat(cluster.events("a/web")).contains("a/admin");
  }

  @Test
  void locationsOfABlockedIngressStayClosed() {
    cluster.ingress("a/web", "h/*");
    cluster.ingress(
        "a/app", "h/app*", "server-snippet=location /admin { deny all; }", "satisfy=any");
    assertThat(cluster.get("http://h/admin")).isEqualTo("503");
    assertThat(cluster.get("http://h/x")).isEqualTo("a/web /x");
  }

  @Test
  void restrictionCanBeIgnoredByName() {
    cluster.ingress("a/one", "one/*", "auth-tls-secret=a/ca", IGNORE + NGINX + "auth-tls-secret");
    cluster.ingress(
        "a/two", "two/*", "auth-tls-secret=a/ca", "satisfy=any", IGNORE + NGINX + "satisfy, *");
    assertThat(cluster.get("http://one/")).isEqualTo("a/one /");
    assertThat(cluster.events("a/one")).isEmpty();
    assertThat(cluster.get("http://two/")).isEqualTo("503");
    assertThat(cluster.events("a/two"))
        .contains("auth-tls-secret", "kontiki.io/ignore-restrictions")
        .doesNotContain("satisfy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          router.entrypoints=websecure                 | 404     | a/web /
          router.entryPoints=internal, websecure       | 404     | a/web /
          router.entrypoints=web                       | a/web / | 404
          router.entrypoints=web,websecure             | a/web / | a/web /
          router.entrypoints=internal                  | 503     | 503
          router.tls=true                              | 404     | a/web /
          router.tls=false                             | a/web / | a/web /
          router.tls.certresolver=acme                 | 404     | a/web /
          router.tls.domains.0.main=h                  | 404     | a/web /
          router.tls=true&router.entrypoints=web       | 503     | 503
          router.tls=true&router.entrypoints=websecure | 404     | a/web /
          router.pathmatcher=PathPrefix                | a/web / | a/web /
          router.pathmatcher=Path                      | 503     | 503
          router.observability.metrics=false           | a/web / | a/web /
          frontend-entry-points=https                  | 503     | 503
          """)
  void traefikRouterChoosesThePorts(String annotations, String plain, String secure) {
    cluster.ingress("a/web", "h/*", (TRAEFIK + annotations.replace("&", "&" + TRAEFIK)).split("&"));
    assertThat(cluster.get("http://h/")).isEqualTo(plain);
    assertThat(cluster.get("https://h/")).isEqualTo(secure);
  }

  @Test
  void ingressesOfDifferentEntryPointsShareAPath() {
    cluster.ingress(
        "a/plain", "h/*", TRAEFIK + "router.entrypoints=web", TRAEFIK + "router.middlewares=tls");
    cluster.ingress("a/secure", "h/*", TRAEFIK + "router.entrypoints=websecure");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.get("https://h/")).isEqualTo("a/secure /");
    assertThat(cluster.events("a/secure")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"allowlist-source-range=10.0.0.0/8", TRAEFIK + "router.middlewares=a"})
  void widerRouteDoesNotServeARestrictedPathOnTheOtherPort(String restriction) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/admin", "h/admin*", TRAEFIK + "router.tls=true", restriction);
    assertThat(cluster.get("http://h/admin")).isEqualTo("404");
  }

  @ParameterizedTest
  @CsvSource({
    "ingress.kubernetes.io/force-ssl-redirect=true, 308 https://h/",
    "haproxy.org/ssl-redirect=True, 308 https://h/",
    "haproxy.org/ssl-redirect=false, a/web /",
    "nginx.org/redirect-to-https=true, 308 https://h/",
    "alb.ingress.kubernetes.io/ssl-redirect=443, 308 https://h/"
  })
  void otherControllersRedirectsToHttpsApply(String annotation, String plain) {
    cluster.ingress("a/web", "h/*", annotation);
    assertThat(cluster.get("http://h/")).isEqualTo(plain);
    assertThat(cluster.get("https://h/")).isEqualTo("a/web /");
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "limit-rps=many",
        "limit-connections=-1",
        "konghq.com/methods=GET",
        "konghq.com/headers.x-key=a",
        "konghq.com/snis=h",
        "konghq.com/override=settings",
        "haproxy.org/rate-limit-requests=5",
        "haproxy.org/cr-backend=a/rules",
        "haproxy-ingress.github.io/limit-rps=5",
        "nginx.org/limit-req-rate=5r/s",
        "nginx.org/listen-ports=8080",
        "alb.ingress.kubernetes.io/listen-ports=[{\"HTTPS\": 443}]",
        "alb.ingress.kubernetes.io/frontend-nlb-scheme=internal"
      })
  void restrictionOfAPathBlocksOnlyThatPath(String annotation) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/admin", "h/admin*", annotation);
    assertThat(cluster.get("http://h/admin")).isEqualTo("503");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    assertThat(cluster.events("a/admin")).contains(annotation.split("=", 2)[0]);
  }

  @ParameterizedTest
  @CsvSource({
    "nginx.org/limit-req-rate=5r/s, 503",
    TRAEFIK + "router.entrypoints=internal, a/web /"
  })
  void classNginxMayHaveBeenThatOfNginxOrgButNotOfTraefik(String annotation, String outcome) {
    cluster.ingressClass("nginx");
    cluster.ingress("a/web", "h/*", "kubernetes.io/ingress.class=nginx", annotation);
    assertThat(cluster.get("http://h/")).isEqualTo(outcome);
  }

  @Test
  void annotationOfTraefik1WithoutAPrefixBlocks() {
    Ingress ingress = cluster.ingress("a/web", "h/*");
    ingress.getMetadata().getAnnotations().put("traefik.frontend.auth.basic", "ann:x");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
  }

  @ParameterizedTest
  @ValueSource(strings = {TRAEFIK + "service.middlewares", "konghq.com/plugins"})
  void restrictionOnAServiceBlocksItsRequests(String key) {
    cluster.service("a/closed", "10.244.0.2", key + "=login");
    cluster.service(
        "a/open",
        "10.244.0.3",
        key + "=login",
        IGNORE + key,
        TRAEFIK + "service.sticky.cookie.secure=true");
    cluster.ingress("a/closed", "closed/*");
    cluster.ingress("a/open", "open/*");
    assertThat(cluster.get("http://closed/")).isEqualTo("503");
    assertThat(cluster.events("a/closed")).contains(key);
    assertThat(cluster.get("http://open/")).isEqualTo("a/open /");
  }

  @Test
  void ruleForAcmeChallengesNeedsNoAuthentication() {
    String login = "auth-url=https://login.example/";
    String path = "/.well-known/acme-challenge/";
    cluster.ingress("a/web", "h/*", login);
    cluster.ingress("a/solver", "h" + path + "token", login, "denylist-source-range=10.0.0.0/8");
    cluster.ingress("a/either", "either" + path + "x|/admin", login, "use-regex=true");
    assertThat(cluster.get("http://h" + path + "token")).startsWith("a/solver ");
    assertThat(cluster.get("http://h" + path + "token", "10.0.0.1")).isEqualTo("403");
    assertThat(cluster.get("http://h" + path + "other")).isEqualTo("authenticate");
    assertThat(cluster.get("http://either" + path + "x")).isEqualTo("authenticate");
  }
}
