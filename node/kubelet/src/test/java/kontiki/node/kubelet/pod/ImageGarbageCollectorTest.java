package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class ImageGarbageCollectorTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static Image image(String name) {
    return Image.newBuilder()
        .setId(name)
        .addRepoTags("example.com/" + name + ":1")
        .addRepoDigests("example.com/" + name + "@sha256:0")
        .setSize(100)
        .build();
  }

  @Test
  void freesDiskDownToLowThreshold() {
    assertThat(ImageGarbageCollector.bytesToFree(PidLogImageLimits.DEFAULT, 1000, 151)).isZero();
    assertThat(ImageGarbageCollector.bytesToFree(PidLogImageLimits.DEFAULT, 1000, 150))
        .isEqualTo(50);
    assertThat(ImageGarbageCollector.bytesToFree(PidLogImageLimits.DEFAULT, 1000, 0))
        .isEqualTo(200);
  }

  @Test
  void removesLeastRecentlyUsedFirstAndKeepsImportedImages() {
    Image imported = Image.newBuilder(image("imported")).clearRepoDigests().build();
    Image pinned = Image.newBuilder(image("pinned")).setPinned(true).build();
    List<Image> images = List.of(image("new"), image("old"), image("older"), imported, pinned);
    Map<String, Instant> used =
        Map.of(
            "new", NOW,
            "old", NOW.minusSeconds(100),
            "older", NOW.minusSeconds(200),
            "imported", NOW.minusSeconds(300),
            "pinned", NOW.minusSeconds(300));
    assertThat(ImageGarbageCollector.selectForRemoval(images, used, 0, NOW)).isEmpty();
    assertThat(ImageGarbageCollector.selectForRemoval(images, used, 100, NOW))
        .extracting(Image::getId)
        .containsExactly("older");
    assertThat(ImageGarbageCollector.selectForRemoval(images, used, 1000, NOW))
        .extracting(Image::getId)
        .containsExactly("older", "old");
  }

  private static PidLogImageLimits limits(Object... fields) {
    return KubeletSettings.of(JsonObject.of(fields)).limits();
  }

  @Test
  void thresholdsAreConfigurable() {
    PidLogImageLimits early =
        limits("imageGCHighThresholdPercent", 50L, "imageGCLowThresholdPercent", 20L);
    assertThat(ImageGarbageCollector.bytesToFree(early, 1000, 500)).isEqualTo(300);
    assertThat(
            ImageGarbageCollector.bytesToFree(limits("imageGCHighThresholdPercent", 100L), 1000, 0))
        .isZero();
  }

  @Test
  void keepsImagesUsedByContainersAndVolumes() {
    SteppingClock clock = new SteppingClock();
    FakeRuntime runtime = new FakeRuntime(clock);
    Stream.of("pause", "run", "volume", "unused").forEach(name -> runtime.addImage(image(name)));
    PodSandboxConfig sandbox = PodSandboxConfig.getDefaultInstance();
    runtime.createContainer(
        runtime.runPodSandbox(sandbox, ""),
        ContainerConfig.newBuilder().setImage(ImageSpec.newBuilder().setImage("run")).build(),
        sandbox);
    Pod pod =
        new PodBuilder()
            .withNewSpec()
            .addNewVolume()
            .withNewImage("Never", "example.com/volume:1")
            .endVolume()
            .endSpec()
            .build();
    ImageGarbageCollector collection =
        new ImageGarbageCollector(
            runtime,
            "example.com/pause:1",
            limits("imageMinimumGCAge", "1h"),
            () -> List.of(pod),
            clock);
    collection.removeUnused();
    clock.advance(Duration.ofMinutes(59));
    collection.removeUnused();
    assertThat(runtime.listImages()).hasSize(4);

    clock.advance(Duration.ofMinutes(2));
    collection.removeUnused();
    assertThat(runtime.listImages())
        .extracting(Image::getId)
        .containsExactlyInAnyOrder("pause", "run", "volume");
  }

  @Test
  void removesNewImagesOnRequestUnlessAPodIsAboutToUseThem() {
    SteppingClock clock = new SteppingClock();
    FakeRuntime runtime = new FakeRuntime(clock);
    List.of("unused", "pulled").forEach(name -> runtime.addImage(image(name)));
    Pod pod =
        new PodBuilder()
            .withNewSpec()
            .addNewContainer()
            .withImage("example.com/pulled:1")
            .endContainer()
            .endSpec()
            .build();
    var collector =
        new ImageGarbageCollector(
            runtime, "pause", PidLogImageLimits.DEFAULT, () -> List.of(pod), clock);
    collector.removeUnused();
    assertThat(runtime.listImages()).hasSize(2);

    collector.removeUnusedOfAnyAge();
    assertThat(runtime.listImages()).extracting(Image::getId).containsExactly("pulled");
    assertThat(collector.isReleasingSpace()).isTrue();
    clock.advance(ImageGarbageCollector.RELEASE_TIME);
    assertThat(collector.isReleasingSpace()).isFalse();
  }

  @Test
  void removesImageBeyondMaximumAgeWithoutDiskPressure() {
    SteppingClock clock = new SteppingClock();
    FakeRuntime runtime = new FakeRuntime(clock);
    PidLogImageLimits limits =
        limits("imageMaximumGCAge", "1h", "imageGCHighThresholdPercent", 100L);
    var collector = new ImageGarbageCollector(runtime, "pause", limits, List::of, clock);
    for (String name : List.of("old", "new")) {
      runtime.addImage(image(name));
      collector.sync();
      clock.advance(Duration.ofMinutes(40));
    }
    collector.sync();
    assertThat(runtime.listImages()).extracting(Image::getId).containsExactly("new");
  }
}
