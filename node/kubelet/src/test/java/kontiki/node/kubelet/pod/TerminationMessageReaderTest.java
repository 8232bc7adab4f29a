package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.runtime.PodPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TerminationMessageReaderTest {
  @Test
  void keepsTailOfLongMessage(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("words"), "a".repeat(5000) + "the reason");
    ContainerInstance run =
        new ContainerInstance(
            "id",
            "s",
            "c",
            0,
            ContainerInstance.State.EXITED,
            new ContainerInstance.Times(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH),
            new ContainerInstance.Exit(1, "", ""),
            new ContainerInstance.Source("image", "sha256:1", ""),
            file.toString(),
            null);
    Pod pod = new PodBuilder().withNewMetadata().endMetadata().withNewSpec().endSpec().build();
    assertThat(
            new TerminationMessageReader(new PodPaths(directory, directory))
                .of(pod, new PodRuntimeState(List.of(), List.of(run))))
        .isEqualTo(Map.of("id", "a".repeat(4086) + "the reason"));
  }
}
