package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClassBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubeletApiObjectCacheTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final Resource<ConfigMap> maps = client.resource(ConfigMap.class).inNamespace("default");
  private final Informer<Service> services = Informer.of(client.resource(Service.class));
  @TempDir private Path directory;
  private KubeletApiObjectCache objects;

  /** Creates the cache as a restarted kubelet would, from the existing checkpoints. */
  @BeforeEach
  void restart() {
    objects =
        new KubeletApiObjectCache(
            client, services, new PodCheckpointStore(directory, new NoOpMounts()), clock);
  }

  KubeletApiObjectCacheTest() {
    maps.create(
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName("settings")
            .withNamespace("default")
            .endMetadata()
            .addToData("a", "old")
            .build());
  }

  private String read() {
    return objects.configMap("default", "settings").orElseThrow().getData().get("a");
  }

  @Test
  void newPodSeesLatestObjects() {
    assertThat(read()).isEqualTo("old");
    maps.mergePatch("settings", Map.of("data", Map.of("a", "new")));
    assertThat(read()).as("fetched recently").isEqualTo("old");
    objects.invalidate("other");
    assertThat(read()).isEqualTo("old");
    objects.invalidate("default");
    assertThat(read()).isEqualTo("new");
  }

  @Test
  void resolvesRuntimeClassHandler() {
    client
        .resource(RuntimeClass.class)
        .create(
            new RuntimeClassBuilder()
                .withNewMetadata()
                .withName("careful")
                .endMetadata()
                .withHandler("runsc")
                .build());
    assertThat(objects.runtimeHandler("careful")).isEqualTo("runsc");
    assertThatThrownBy(() -> objects.runtimeHandler("other"))
        .hasMessage("RuntimeClass \"other\" not found");
  }

  @Test
  void cacheSurvivesKubeletRestart() {
    assertThatThrownBy(() -> objects.services("default"))
        .hasMessageContaining("services have not yet been read");
    while (!services.hasSynced()) {
      assertThat(services.poll()).isTrue();
    }
    assertThat(objects.services("default")).isEmpty();
    assertThat(read()).isEqualTo("old");
    api.faults((method, path) -> MemoryApi.Fault.LOST_REQUEST);
    Informer<Service> unheard = Informer.of(client.resource(Service.class));
    KubeletApiObjectCache next =
        new KubeletApiObjectCache(
            client, unheard, new PodCheckpointStore(directory, new NoOpMounts()), clock);
    assertThat(next.configMap("default", "settings").orElseThrow().getData())
        .containsEntry("a", "old");
    assertThat(next.services("default")).isEmpty();
    api.faults(MemoryApi.Faults.NONE);
    maps.mergePatch("settings", Map.of("data", Map.of("a", "new")));
    assertThat(next.configMap("default", "settings").orElseThrow().getData())
        .as("the API server is queried when it is reachable")
        .containsEntry("a", "new");
  }

  @Test
  void usesCacheWhileApiServerIsUnreachable() {
    assertThat(read()).isEqualTo("old");
    api.faults((method, path) -> MemoryApi.Fault.LOST_REQUEST);
    clock.advance(Duration.ofHours(1));
    objects.invalidate("default");
    assertThat(read()).isEqualTo("old");
    assertThatThrownBy(() -> objects.configMap("default", "other"))
        .isInstanceOf(ApiException.class);
    api.faults(MemoryApi.Faults.NONE);
    maps.delete("settings", DeleteOptions.DEFAULT);
    assertThat(objects.configMap("default", "settings")).isEmpty();
  }
}
