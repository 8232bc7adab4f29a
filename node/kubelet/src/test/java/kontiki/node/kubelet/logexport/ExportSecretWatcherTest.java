package kontiki.node.kubelet.logexport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.task.PeriodicTask;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

class ExportSecretWatcherTest {
  private final MemoryApi api = new MemoryApi(InstantSource.system(), new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final Resource<Secret> secrets = client.resource(Secret.class).inNamespace("kube-system");
  private final ExportSecretWatcher watcher = new ExportSecretWatcher(client);

  private void create(String name, String base64) {
    secrets.create(
        new SecretBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .addToData("token", base64)
            .build());
  }

  private void await(Optional<Map<String, String>> data) {
    KubeletUnderTest.await(
        () -> "the data is " + watcher.data(), () -> watcher.data().equals(data));
  }

  @Test
  void followsCreationChangeAndDeletion() {
    create("a-different-secret", "eA==");
    try (PeriodicTask task = new PeriodicTask("watch", watcher::watch)) {
      task.start();
      create("kontiki-log-export", "YQ==");
      await(Optional.of(Map.of("token", "a")));
      secrets.mergePatch("kontiki-log-export", Map.of("data", Map.of("token", "Yg==")));
      await(Optional.of(Map.of("token", "b")));
      secrets.deleteIfPresent("kontiki-log-export", DeleteOptions.DEFAULT);
      await(Optional.empty());
    }
  }

  @Test
  void asksRarelyWhenForbidden() {
    api.faults((_, _) -> MemoryApi.Fault.FORBIDDEN);
    assertThat(watcher.watch()).isEqualTo(ExportSecretWatcher.FORBIDDEN_DELAY);
    assertThat(watcher.data()).isEmpty();
  }
}
