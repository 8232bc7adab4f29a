package kontiki.node.kubelet.pod;

import static kontiki.node.kubelet.KubeletUnderTest.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClassBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "imagePullSecrets: [{name: s}]",
        "initContainers: [{envFrom: [{secretRef: {name: s}}]}]",
        "ephemeralContainers: [{env: [{valueFrom: {secretKeyRef: {name: s}}}]}]",
        "volumes: [{secret: {secretName: s}}]",
        "volumes: [{projected: {sources: [{secret: {name: s}}]}}]",
        "volumes: [{csi: {nodePublishSecretRef: {name: s}}}]",
        "volumes: [{persistentVolumeClaim: {claimName: p-v}}]",
        "volumes: [{name: v, ephemeral: {}}]"
      })
  void keepsASecretOnlyWhileAPodUsesIt(String spec) {
    PodCheckpointStore checkpoints = new PodCheckpointStore(directory, new NoOpMounts());
    checkpoints.put("secrets", "default/s", new Secret());
    checkpoints.put("configmaps", "default/s", new ConfigMap());
    checkpoints.put("tokens", "1/default//3600", "kept");
    checkpoints.put("tokens", "2/default//3600", "deleted");
    checkpoints.put(
        "persistentvolumeclaims",
        "default/p-v",
        yaml(PersistentVolumeClaim.class, "spec: {volumeName: v}"));
    checkpoints.put(
        "persistentvolumes",
        "v",
        yaml(
            PersistentVolume.class,
            "spec: {csi: {nodeStageSecretRef: {namespace: default, name: s}}}"));
    restart();
    api.faults((method, path) -> MemoryApi.Fault.LOST_REQUEST);
    Pod pod =
        yaml(
            Pod.class, "{metadata: {namespace: default, name: p, uid: '1'}, spec: {" + spec + "}}");

    objects.retainFor(() -> List.of(pod));
    assertThat(objects.secret("default", "s")).isPresent();
    assertThat(checkpoints.all("tokens", String.class).values()).containsExactly("kept");
    assertThat(checkpoints.all("configmaps", ConfigMap.class)).isEmpty();

    objects.retainFor(List::of);
    assertThatThrownBy(() -> objects.secret("default", "s")).isInstanceOf(ApiException.class);
  }

  @Test
  void keepsAnObjectThatANewPodReadsDuringTheCleanup() {
    read();
    objects.retainFor(() -> {
      objects.invalidate("default");
      read();
      return List.of();
    });
    api.faults((method, path) -> MemoryApi.Fault.LOST_REQUEST);
    assertThat(read()).isEqualTo("old");
  }
}
