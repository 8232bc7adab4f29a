package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** No field of a Service, an Ingress or a NetworkPolicy is silently ignored. */
class NetworkSchemaTest {
  private static final String REGISTRY =
      "orchestrator/apiserver/src/main/java/kontiki/orchestrator/apiserver/registry/";

  @Test
  void service() throws IOException {
    SchemaCoverage coverage =
        new SchemaCoverage("v1", "Service")
            .readBy("node/proxy", "node/gateway", "orchestrator/controllers")
            .implementedIn(REGISTRY + "ServiceIpFamilies.java", "ServiceSpec.ipFamilyPolicy")
            .implementedIn(
                REGISTRY + "ServiceStrategy.java", "ServiceSpec.allocateLoadBalancerNodePorts");
    assertThat(coverage.ignoredFields()).isEmpty();
  }

  @Test
  void ingress() {
    SchemaCoverage coverage =
        new SchemaCoverage("networking.k8s.io/v1", "Ingress").readBy("node/gateway");
    // The gateway reports a backend without a Service in an event.
    assertThat(coverage.ignoredFields()).containsExactly("IngressBackend.resource");
  }

  @Test
  void networkPolicy() {
    SchemaCoverage coverage =
        new SchemaCoverage("networking.k8s.io/v1", "NetworkPolicy")
            .readBy("node/proxy", "orchestrator/client", "orchestrator/objects");
    assertThat(coverage.ignoredFields()).isEmpty();
  }

  @Test
  void detectsFieldThatNoComponentReads() {
    assertThat(
            new SchemaCoverage("networking.k8s.io/v1", "Ingress")
                .readBy("node/proxy")
                .ignoredFields())
        .contains("IngressSpec.tls");
  }
}
