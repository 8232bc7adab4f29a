package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.IntStream;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.csi.StorageObjectFactory;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a container's changes to its files do not prevent its restart. */
class PodFileManagerTest {
  @TempDir private Path directory;

  @Test
  void containerRestartsAfterHostsFileGrewAndConfigMapWasDeleted() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      var maps = kubelet.client().resource(ConfigMap.class).inNamespace("default");
      maps.create(
          new ConfigMapBuilder()
              .withNewMetadata()
              .withName("c")
              .endMetadata()
              .addToData("key", "1")
              .build());
      kubelet.create(
          "p",
          StorageObjectFactory.pod(
              FakeNode.container().build(),
              new VolumeBuilder()
                  .withName("data")
                  .withNewConfigMap()
                  .withName("c")
                  .endConfigMap()
                  .build()));
      Pod pod = kubelet.await("p", "ready", KubeletUnderTest::ready);
      Path hosts =
          new PodPaths(kubelet.config().rootDir(), directory).hosts(pod.getMetadata().getUid());
      String original = Files.readString(hosts);
      try (RandomAccessFile file = new RandomAccessFile(hosts.toFile(), "rw")) {
        file.setLength(5L << 30);
      }
      maps.delete("c", DeleteOptions.DEFAULT);
      // A new pod makes the kubelet read the namespace's ConfigMaps again.
      node.ready("other", FakeNode.container().build());
      String id = pod.getStatus().getContainerStatuses().getFirst().getContainerID();
      node.runtime().exit(id.substring(id.lastIndexOf('/') + 1), 1);
      kubelet.await(
          "p",
          "restarted",
          now -> now.getStatus().getContainerStatuses().getFirst().getRestartCount() == 1);
      assertThat(hosts).hasContent(original);
      KubeletUnderTest.await(
          () -> "no event",
          () ->
              kubelet
                  .client()
                  .resource(Event.class)
                  .inNamespace("default")
                  .list(ListOptions.ALL)
                  .items()
                  .stream()
                  .anyMatch(event -> event.getMessage().contains("keeps its last content")));
    }
  }

  @Test
  void largeObjectsDoNotFillCacheOrEvictSmallOnes() {
    CheckpointedObjectCache<String> cache =
        new CheckpointedObjectCache<>(
            "kind", String.class, new PodCheckpointStore(directory, new NoOpMounts()));
    cache.put("small", "value", Instant.MAX);
    IntStream.range(0, 12).forEach(i -> cache.put("large" + i, "x".repeat(1_000_000), Instant.MAX));
    assertThat(IntStream.range(0, 12).filter(i -> cache.has("large" + i))).hasSize(8);
    assertThat(cache.get("small").value()).isEqualTo("value");
  }
}
