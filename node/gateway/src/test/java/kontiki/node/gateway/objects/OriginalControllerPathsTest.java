package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Cases in which GatewayComparisonTest found that the gateway served what ingress-nginx or Traefik
 * refuses. Its short run need not generate them.
 */
class OriginalControllerPathsTest {
  private static final String OFFICE = "allowlist-source-range=10.0.0.0/8";
  private static final String MIDDLEWARE = "traefik.ingress.kubernetes.io/router.middlewares=a";

  private static final String SHARED = "kontiki.io/allowed-namespaces=*";

  private final IngressFixture cluster = new IngressFixture();
  private String className = "kontiki";

  private void useClass(String name) {
    className = name;
    cluster.add(
        IngressClass.class,
        "/" + name,
        "'spec': {'controller': 'kontiki.io/gateway'}",
        "kontiki.io/ignore-restrictions=separate-address");
  }

  private Ingress ingress(String key, String rule, String... annotations) {
    Ingress ingress = cluster.ingress(key, rule, annotations);
    ingress.getSpec().setIngressClassName(className);
    return ingress;
  }

  private void exact(String key, String rule, String... annotations) {
    Ingress ingress = ingress(key, rule, annotations);
    ingress.getSpec().getRules().getFirst().getHttp().getPaths().getFirst().setPathType("Exact");
  }

  private static IngressBackend backend(Ingress ingress) {
    return ingress.getSpec().getRules().getFirst().getHttp().getPaths().getFirst().getBackend();
  }

  private static Ingress addDefaultBackend(Ingress ingress) {
    ingress.getSpec().setDefaultBackend(backend(ingress));
    return ingress;
  }

  private static void setService(Ingress ingress, String name) {
    backend(ingress).getService().setName(name);
  }

  @Test
  void nginxHostDoesNotFallBackToAWildcard() {
    useClass("nginx");
    ingress("a/wide", "*.h/*");
    ingress("a/web", "www.h/app");
    assertThat(cluster.get("http://www.h/apple")).isEqualTo("404");
    assertThat(cluster.get("http://api.h/apple")).isEqualTo("a/wide /apple");
  }

  @Test
  void nginxRegularExpressionsWidenAnExactPathOfAnotherIngress() {
    useClass("nginx");
    ingress("a/web", "h/*", "use-regex=true");
    exact("a/admin", "h/admin", OFFICE);
    assertThat(cluster.get("http://h/admin/users")).isEqualTo("403");
  }

  @Test
  void nginxRegularExpressionsAndCertificatesCoverTheNamespacesThatShareAHost() {
    useClass("nginx");
    ingress("a/web", "h/*", "use-regex=true", SHARED)
        .getSpec()
        .setTls(List.of(new IngressTLS(List.of("other"), null)));
    exact("b/admin", "h/admin", OFFICE);
    assertThat(cluster.get("https://h/admin/users")).isEqualTo("403");
    assertThat(cluster.get("http://h/admin")).isEqualTo("308 https://h/admin");
  }

  @Test
  void nginxIgnoresTheDefaultBackendOfARuleWithoutAHost() {
    useClass("nginx");
    addDefaultBackend(ingress("a/web", "/app*"));
    assertThat(cluster.get("http://h/other")).isEqualTo("404");
    assertThat(cluster.events("a/web")).contains("the defaultBackend gets no requests");
  }

  @Test
  void nginxPrefersAnIngressWithoutRulesToTheRootWithoutAHost() {
    useClass("nginx");
    ingress("a/web", "/*");
    addDefaultBackend(ingress("a/rest", "/*", OFFICE)).getSpec().setRules(List.of());
    assertThat(cluster.get("http://h/")).isEqualTo("403");
  }

  @Test
  void anotherNamespaceCannotLiftTheRestrictionOfAnExactRoot() {
    useClass("nginx");
    ingress("a/web", "/*");
    exact("a/root", "/", OFFICE);
    ingress("b/web", "/b*", "use-regex=true");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
  }

  @Test
  void nginxGivesAServiceEitherToACanaryOrToOtherIngresses() {
    useClass("nginx");
    ingress("a/web", "h/*");
    setService(ingress("a/extra", "h/extra*", "canary=true", OFFICE), "web");
    ingress("a/canary", "h/*", "canary=true");
    setService(ingress("a/preview", "preview/*"), "canary");
    setService(ingress("a/admin", "h/admin*", OFFICE), "canary");
    assertThat(cluster.get("http://h/extra")).isEqualTo("503");
    assertThat(cluster.get("http://preview/")).isEqualTo("404");
    assertThat(cluster.get("http://h/admin")).isEqualTo("503");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
  }

  @Test
  void restrictedPathKeepsTheRateLimitOfALongerPattern() {
    ingress("a/web", "h/(.*)(/|$)", "use-regex=true", "limit-rps=1");
    ingress("a/admin", "h/admin*", OFFICE);
    assertThat(cluster.get("http://h/admin", "10.0.0.1")).isEqualTo("limit");
  }

  @Test
  void traefikIgnoresTheDefaultBackendOfAnIngressWithRules() {
    useClass("traefik");
    addDefaultBackend(ingress("a/web", "h/app*"));
    assertThat(cluster.get("http://h/other")).isEqualTo("404");
  }

  @Test
  void blockedTraefikRuleWithoutAHostBlocksShorterRulesOnHostsThatItMayUse() {
    useClass("traefik");
    ingress("a/admin", "/a/path/that/is/longer*", MIDDLEWARE);
    ingress("a/web", "h/*");
    ingress("a/long", "a.host.that.is.longer/*");
    ingress("b/shared", "s/*", SHARED);
    ingress("b/own", "b/*");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.get("http://s/")).isEqualTo("503");
    assertThat(cluster.get("http://a.host.that.is.longer/")).isEqualTo("a/long /");
    assertThat(cluster.get("http://b/")).isEqualTo("b/own /");
  }

  @Test
  void lowTraefikPriorityDoesNotEscapeABlockedRule() {
    useClass("traefik");
    ingress("a/all", "h/*", MIDDLEWARE);
    ingress("a/web", "h/app*", "traefik.ingress.kubernetes.io/router.priority=1");
    assertThat(cluster.get("http://h/app")).isEqualTo("503");
  }

  @Test
  void lineFeedDoesNotBypassARestrictedPattern() {
    ingress("a/web", "h/*");
    ingress("a/admin", "h/admin$", "use-regex=true", OFFICE);
    assertThat(cluster.get("http://h/admin%0A")).isEqualTo("400");
  }

  @Test
  void restrictedPathKeepsTheRestrictionOfALongerPattern() {
    ingress("a/web", "h/(.*)(/|$)", "use-regex=true", OFFICE);
    ingress("a/admin", "h/admin*", "denylist-source-range=10.0.0.2");
    assertThat(cluster.get("http://h/admin", "10.0.0.1")).isEqualTo("a/admin /admin");
    assertThat(cluster.get("http://h/admin", "10.0.0.2")).isEqualTo("403");
    assertThat(cluster.get("http://h/admin", "192.0.2.1")).isEqualTo("403");
  }

  @Test
  void blockedTraefikPrefixCoversPartOfASegment() {
    useClass("traefik");
    ingress("a/web", "h/*");
    ingress("a/admin", "h/admin*", MIDDLEWARE);
    assertThat(cluster.get("http://h/admin.php")).isEqualTo("503");
    assertThat(cluster.get("http://h/other")).isEqualTo("a/web /other");
  }

  @Test
  void blockedTraefikRuleBlocksShorterRulesThatAreMoreSpecific() {
    useClass("traefik");
    ingress("a/admin", "h/admin*", MIDDLEWARE);
    exact("a/short", "h/admin/x");
    exact("a/long", "h/admin/health");
    ingress("a/wide", "*.h/*", MIDDLEWARE);
    ingress("a/www", "www.h/*");
    assertThat(cluster.get("http://h/admin/x")).isEqualTo("503");
    assertThat(cluster.get("http://h/admin/health")).isEqualTo("a/long /admin/health");
    assertThat(cluster.get("http://www.h/")).isEqualTo("503");
    assertThat(cluster.events("a/www")).contains("Traefik would give", "a/wide");
  }
}
