package kontiki.node.host.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.KvClient;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.secrets.KeyRotation;
import kontiki.node.host.secrets.StoredSecrets;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests enabling encryption for existing Secrets and then rotating the key, against real
 * components.
 */
@ExtendWith(SharedHouse.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SecretsTest {
  private static final Map<String, String> DATA = Map.of("a", "aHVudGVyMg==");

  @Test
  void allSecretsGetANewKeyWhileTheyAreRead(SmallHouse house) throws Exception {
    KubeConfig admin = KubeConfig.load(house.adminKubeconfig());
    String store = "https://127.0.0.1:" + house.store().port("listening address=");
    try (ApiClient api = house.admin();
        KvClient client = StoreMembers.client(List.of(store), house.pki())) {
      var secrets = api.resource(Secret.class).inNamespace("default");
      Secret unused =
          secrets.create(
              new SecretBuilder()
                  .withNewMetadata()
                  .withName("hidden")
                  .withNamespace("default")
                  .endMetadata()
                  .withData(DATA)
                  .build());
      StoredSecrets stored = new StoredSecrets(client);
      assertThat(stored.count()).containsOnlyKeys(StoredSecrets.PLAIN);
      KeyRotation rotation =
          new KeyRotation(house.pki(), admin, List.of(api.server()), stored, what -> {});
      for (String key : List.of("key1", "key2", "key3")) {
        assertThat(rotation.run()).isEqualTo(key);
        assertThat(stored.count()).containsOnlyKeys(key);
        assertThat(secrets.get("hidden").getData()).isEqualTo(DATA);
      }
    }
  }
}
