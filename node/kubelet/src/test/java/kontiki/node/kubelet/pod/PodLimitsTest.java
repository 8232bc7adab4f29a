package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the per-pod limits in the kubelet settings. */
class PodLimitsTest {
  @TempDir private Path directory;

  @Test
  void enforcesPodPidLimit() throws IOException {
    try (FakeNode node = FakeNode.start(directory, "podPidsLimit", 77L)) {
      Pod pod = node.ready("a", FakeNode.container().build());
      String tree = new CgroupManager(Path.of("/sys/fs/cgroup")).unified() ? "" : "pids";
      assertThat(
              Path.of(
                  "/sys/fs/cgroup",
                  tree,
                  SandboxConfigBuilder.cgroupParent(node.kubelet().config(), pod),
                  "pids.max"))
          .hasContent("77");
    }
  }

  @Test
  void limitsLogSizeAndFileCount() throws IOException {
    SteppingClock clock = new SteppingClock();
    FakeRuntime runtime = new FakeRuntime(clock);
    runtime.addImage("i");
    PodSandboxConfig pod =
        PodSandboxConfig.newBuilder().setLogDirectory(directory.toString()).build();
    ContainerConfig container =
        ContainerConfig.newBuilder()
            .setLogPath("0.log")
            .setImage(ImageSpec.newBuilder().setImage("i"))
            .build();
    runtime.startContainer(runtime.createContainer(runtime.runPodSandbox(pod, ""), container, pod));
    PidLogImageLimits limits =
        KubeletSettings.of(JsonObject.of("containerLogMaxSize", "4", "containerLogMaxFiles", 3L))
            .limits();

    ContainerLogRotator rotation = new ContainerLogRotator(runtime, limits, clock);
    for (String text : List.of("first", "second", "third", "fourth", "last")) {
      Files.writeString(directory.resolve("0.log"), text);
      clock.advance(ContainerLogRotator.PERIOD);
      rotation.rotateAll();
    }
    assertThat(directory.resolve("0.log")).hasContent("last");
    assertThat(directory.toFile().list()).hasSize(3);
  }
}
