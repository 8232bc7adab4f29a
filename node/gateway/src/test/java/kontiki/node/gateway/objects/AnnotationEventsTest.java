package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which annotations and Secrets get an event, and what still applies. */
class AnnotationEventsTest {
  private final IngressFixture cluster = new IngressFixture();

  private RoutingDecision.Forward forward(String url) {
    return (RoutingDecision.Forward) cluster.decide(url, "192.0.2.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy-buffer-size=16K",
        "proxy-buffering=off",
        "proxy-next-upstream-timeout=300",
        "service-upstream=true",
        "enable-modsecurity=false",
        "auth-tls-verify-client=off",
        "proxy-ssl-verify=false",
        "ssl-passthrough=false"
      })
  void acceptsWhatOnlyTunesNginx(String annotation) {
    cluster.ingress("a/web", "h/*", annotation);
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rate-limit=100",
        "cors-allow-origin=*",
        "session-cookie-name=a",
        "canary-weight=5",
        "nginx.org/websocket-services=web"
      })
  void reportsWhatIngressNginxIgnoresToo(String annotation) {
    cluster.ingressClass("nginx");
    cluster.ingress("a/web", "h/*", annotation, "kubernetes.io/ingress.class=nginx");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    assertThat(cluster.events("a/web"))
        .startsWith("AnnotationUnused: ")
        .contains(annotation.split("=", 2)[0]);
  }

  @Test
  void passthroughIsTerminatedAndEncryptedAgain() {
    cluster.ingress("a/web", "h/*", "ssl-passthrough=true");
    cluster.ingress("a/plain", "plain/*", "ssl-passthrough=true", "backend-protocol=HTTP");
    assertThat(forward("https://h/").backend().tls()).isPresent();
    assertThat(forward("https://plain/").backend().tls()).isEmpty();
    assertThat(cluster.events("a/web")).startsWith("AnnotationIgnored").contains("terminates TLS");
  }

  @Test
  void validEntriesApplyUnlessThatAllowsMore() {
    cluster.ingress("a/allow", "allow/*", "whitelist-source-range=office, 10.0.0.0/8");
    cluster.ingress("a/deny", "deny/*", "denylist-source-range=office, 10.0.0.0/8");
    assertThat(cluster.get("http://allow/", "10.0.0.1")).isEqualTo("a/allow /");
    assertThat(cluster.get("http://allow/")).isEqualTo("403");
    assertThat(cluster.events("a/allow"))
        .contains("AnnotationIgnored: Only 1 of the 2", "'office'");
    assertThat(cluster.get("http://deny/")).isEqualTo("503");
  }

  @Test
  void reportsProblemsOnTheClassOrSecretThatHasThem() {
    cluster.ingressClass("good", "auth-type=basic", "auth-secret=users");
    cluster.ingressClass("bad", "proxy-body-size=large");
    cluster.add(
        IngressClass.class,
        "/old",
        "'spec': {'controller': 'k8s.io/ingress-nginx'}",
        "kontiki.io/serve=yes");
    cluster.secret("a/weak", "auth", "ann:{PLAIN}x\nbob").secret("a/empty", "users", "");
    cluster.ingress("a/one", "one/*", "auth-type=basic", "auth-secret=weak");
    cluster.ingress("a/two", "two/*", "auth-type=basic", "auth-secret=empty");
    assertThat(cluster.plan().related())
        .map(one -> one.object().getMetadata().getName() + " " + one.problem().reason())
        .containsExactlyInAnyOrder(
            "bad AnnotationIgnored",
            "old AnnotationIgnored",
            "weak UsersIgnored",
            "empty UsersIgnored");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kontiki.io/allowed-namespaces=b, c,*|",
        "kontiki.io/allowed-namespaces=b c,d|'b c'"
      })
  void reportsWrongSharing(String annotation, String expected) {
    assertThat(AllowedNamespacesAnnotation.problem(cluster.ingress("a/web", "h/*", annotation)))
        .matches(problem ->
            expected == null
                ? problem.isEmpty()
                : problem.orElseThrow().problem().message().contains(expected));
  }
}
