package kontiki.node.gateway.gatewayapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a wildcard under an Ingress's {@code tls} against the hosts of other namespaces that it
 * covers.
 */
class WildcardCertificatesTest {
  private final GatewayApiFixture cluster = new GatewayApiFixture();

  private static void setTls(Ingress ingress, String secret, String... hosts) {
    ingress.getSpec().setTls(List.of(new IngressTLS(List.of(hosts), secret)));
  }

  @Test
  void laterWildcardDoesNotReplaceCertificateOfOwnedHost() {
    Ingress old = cluster.ingress("default/old", "old.test", "/");
    setTls(cluster.ingress("shop/i", "shop.example", "/"), "good");
    cluster.ingress("shop/plain", "plain.example", "/").getSpec().setTls(List.of());
    cluster.translate();
    setTls(old, "other", "*.example");
    assertThat(List.of("shop.example", "plain.example", "free.example"))
        .map(cluster.translate()::ingressSecret)
        .containsExactly("shop/good", "shop/good", "default/other");
  }

  @Test
  void earlierWildcardProvidesCertificateButClaimsNoRequests() {
    Ingress old = cluster.ingress("third/old", "old.test", "/");
    setTls(cluster.ingress("default/platform", "platform.test", "/"), "all", "*.apps.example");
    cluster.ingress("shop/i", "a.apps.example", "/").getSpec().setTls(List.of());
    cluster.translate();
    setTls(old, "other", "*.apps.example");
    var result = cluster.translate();
    assertThat(result.get("a.apps.example", "/")).isEqualTo("shop/web:80");
    assertThat(result.ingressSecret("a.apps.example")).isEqualTo("default/all");
  }
}
