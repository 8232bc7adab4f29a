package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.gatewayapi.GatewayApiSnapshot;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.GatewayHostnameClaimStore;
import kontiki.node.gateway.gatewayapi.TlsSecretState;
import kontiki.node.gateway.gatewayapi.TranslationContext;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.HostnameNamespaceOwners.Claim;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the gateway persists host name ownership in a real API server, with its own RBAC
 * permissions.
 */
@Timeout(60)
class HostOwnersRestartTest {
  private static final HostPattern SHOP = new HostPattern(HostPattern.Kind.EXACT, "shop.test");
  private static final Claim OWNER = new Claim(SHOP, "shop", Set.of(), "2");
  private static final Claim OF_OLDER_OBJECT = new Claim(SHOP, "tenant", Set.of(), "1");

  private static HostnameNamespaceOwners translate(
      GatewayHostnameClaimStore store, Claim... claims) {
    TranslationContext environment =
        new TranslationContext(
            new GatewayApiTranslator.AddressConfig(80, 443, List.of(), false),
            name -> new TlsSecretState(false, Optional.empty()),
            Map.of(),
            Map.of(),
            "");
    BackendResolver backends =
        new BackendResolver(
            List.of(), List.of(), BackendTlsRules.NONE, ClusterInternalDestinations.CLOSED);
    return store
        .translate(
            true,
            history ->
                new GatewayApiTranslator(GatewayApiSnapshot.NONE, environment)
                    .translate(backends, List.of(claims), history))
        .owners();
  }

  @Test
  void restartDoesNotReassignHostToOlderObject(@TempDir Path directory) throws Exception {
    try (TestApiServer server =
            TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
        TestClient admin = new TestClient(server);
        ApiClient api =
            ApiClient.connect(
                KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "gateway")));
        GatewayHostnameClaimStore before =
            new GatewayHostnameClaimStore(api, InstantSource.system());
        GatewayHostnameClaimStore after =
            new GatewayHostnameClaimStore(api, InstantSource.system())) {
      assertThat(before.load()).isTrue();
      before.start();
      translate(before, OWNER);
      admin.await(
          "/api/v1/namespaces/kube-system/configmaps",
          event -> event.toString().contains("shop.test"));

      assertThat(after.load()).isTrue();
      assertThat(translate(after, OF_OLDER_OBJECT, OWNER).owns(SHOP, "shop")).isTrue();

      ConfigMap other =
          new ConfigMapBuilder().withNewMetadata().withName("other").endMetadata().build();
      assertThatThrownBy(
              () -> api.resource(ConfigMap.class).inNamespace("kube-system").create(other))
          .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.isForbidden()).isTrue());
    }
  }
}
