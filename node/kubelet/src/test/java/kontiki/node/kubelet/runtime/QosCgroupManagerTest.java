package kontiki.node.kubelet.runtime;

import static kontiki.node.kubelet.KubeletUnderTest.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.settings.CgroupSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QosCgroupManagerTest {
  @TempDir private Path directory;

  private static Container requesting(String cpu, boolean guaranteed) {
    Map<String, Quantity> amounts = Map.of("cpu", new Quantity(cpu), "memory", new Quantity("9Mi"));
    return FakeNode.container()
        .withNewResources()
        .withRequests(amounts)
        .withLimits(guaranteed ? amounts : Map.of())
        .endResources()
        .build();
  }

  private static Pod pod(String phase, Container container) {
    return new PodBuilder()
        .withNewSpec()
        .withContainers(container)
        .endSpec()
        .withNewStatus()
        .withPhase(phase)
        .endStatus()
        .build();
  }

  @Test
  void onlyRunningBurstablePodsAddWeightOnCgroupV2() throws IOException {
    for (String group : List.of("", "kubepods", "kubepods/burstable", "kubepods/besteffort")) {
      Path at = Files.createDirectories(directory.resolve(group));
      Files.writeString(at.resolve("cgroup.controllers"), "cpu memory\n");
      Files.writeString(at.resolve("cpu.weight"), "100\n");
    }
    new QosCgroupManager(
            new CgroupManager(directory), new CgroupLayout("/", CgroupSettings.Driver.CGROUPFS))
        .update(
            List.of(
                pod("Running", requesting("750m", false)),
                pod("Pending", requesting("250m", false)),
                pod("Succeeded", requesting("4", false)),
                pod("Running", requesting("2", true))));
    assertThat(directory.resolve("kubepods/burstable/cpu.weight")).hasContent("39");
    assertThat(directory.resolve("kubepods/besteffort/cpu.weight")).hasContent("1");
  }

  @Test
  void updatesWeightsWhenPodsAreAddedAndRemoved() throws IOException {
    boolean unified = new CgroupManager(Path.of("/sys/fs/cgroup")).unified();
    String file = unified ? "cpu.weight" : "cpu.shares";
    String minimum = unified ? "1" : "2";
    try (FakeNode node = FakeNode.start(directory)) {
      Path pods =
          Path.of(
              "/sys/fs/cgroup",
              unified ? "" : "cpu",
              CgroupLayout.of(node.kubelet().config()).allPods());
      assertThat(pods.resolve("besteffort").resolve(file)).hasContent(minimum);
      node.ready("a", requesting("500m", false));
      awaitContent(pods.resolve("burstable").resolve(file), unified ? "20" : "512");
      node.kubelet().delete("a");
      awaitContent(pods.resolve("burstable").resolve(file), minimum);
    }
  }

  private static void awaitContent(Path file, String text) {
    await(() -> file + " is not " + text, () -> Files.readString(file).strip().equals(text));
  }
}
