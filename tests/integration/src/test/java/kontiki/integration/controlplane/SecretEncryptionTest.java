package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.base.cli.Step;
import kontiki.kvstore.api.KvClient;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.maintenance.secrets.EncryptionKeyRotation;
import kontiki.node.setup.maintenance.secrets.SecretEncryptionScanner;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests enabling encryption for existing Secrets and then rotating the key, against real
 * components.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class SecretEncryptionTest {
  private static final Map<String, String> DATA = Map.of("a", "aHVudGVyMg==");

  @Test
  void rotatesKeyWhileSecretsAreRead(TestControlPlane cluster) throws Exception {
    KubeConfig admin = KubeConfig.load(cluster.adminKubeconfig());
    String store = "https://127.0.0.1:" + cluster.store().port("listening address=");
    try (ApiClient api = cluster.admin();
        KvClient client = EtcdMembership.client(List.of(store), cluster.pki())) {
      var secrets = api.resource(Secret.class).inNamespace("default");
      secrets.create(
          new SecretBuilder()
              .withNewMetadata()
              .withName("hidden")
              .withNamespace("default")
              .endMetadata()
              .withData(DATA)
              .build());
      SecretEncryptionScanner stored = new SecretEncryptionScanner(client);
      assertThat(stored.countByKey()).containsOnlyKeys(SecretEncryptionScanner.UNENCRYPTED);
      EncryptionKeyRotation rotation =
          new EncryptionKeyRotation(
              cluster.pki(), admin, List.of(api.server()), stored, what -> {});
      for (String key : List.of("key1", "key2", "key3")) {
        Step.runAll(rotation.steps(api));
        assertThat(stored.countByKey()).containsOnlyKeys(key);
        assertThat(secrets.get("hidden").getData()).isEqualTo(DATA);
      }
    }
  }
}
