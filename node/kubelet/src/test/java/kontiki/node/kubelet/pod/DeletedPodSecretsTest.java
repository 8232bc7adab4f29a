package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedPodSecretsTest {
  @Test
  void onlyTheSecretsOfRemainingPodsStayCached(@TempDir Path directory) throws IOException {
    BackoffClock clock = new BackoffClock();
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      for (String name : List.of("own", "shared")) {
        kubelet
            .client()
            .resource(Secret.class)
            .create(
                KubeletUnderTest.yaml(
                    Secret.class, "metadata: {namespace: default, name: " + name + "}"));
      }
      kubelet.run(
          "a",
          "containers: [{name: c, envFrom: [{secretRef: {name: own}}, {secretRef: {name:"
              + " shared}}]}]");
      kubelet.run("b", "containers: [{name: c, envFrom: [{secretRef: {name: shared}}]}]");
      var checkpoints =
          new PodCheckpointStore(kubelet.config().rootDir().resolve("told"), new LinuxMounter());
      Supplier<Set<String>> cached = () -> checkpoints.all("secrets", Secret.class).keySet();
      assertThat(cached.get()).hasSize(2);

      kubelet.delete("a");
      kubelet.awaitGone("a");

      clock.advanceUntil("discarded", () -> !cached.get().contains("default/own"));
      assertThat(cached.get()).containsExactly("default/shared");
    }
  }
}
