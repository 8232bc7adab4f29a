package kontiki.node.kubelet.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.deviceplugin.pb.Empty;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.PatchType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopologyManagerTest {
  private static final String GUARANTEED =
      "containers: [{name: %s, resources: {requests: {cpu: 1, memory: 64Mi}, limits: {cpu: 1,"
          + " memory: 64Mi}}}]";

  @Test
  void podKeepsItsExclusiveCpuAcrossARestart(@TempDir Path directory) throws IOException {
    assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "one CPU has to be reserved");
    try (FakeNode node =
        FakeNode.start(
            directory,
            "cpuManagerPolicy",
            "static",
            "reservedSystemCPUs",
            "0",
            "memoryManagerPolicy",
            "Static",
            "reservedMemory",
            "0:memory=1Mi",
            "systemReserved",
            JsonObject.of("memory", "1Mi"))) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.run("shared", "containers: [{name: shared}]");
      kubelet.run("pinned", GUARANTEED.formatted("pinned"));
      var pinned = node.created("pinned").getFirst().getLinux().getResources();
      String cpu = pinned.getCpusetCpus();
      assertThat(cpu).matches("[1-9]\\d*");
      assertThat(pinned.getCpuQuota()).isEqualTo(-1);
      assertThat(pinned.getCpusetMems()).isEqualTo("0");
      assertThat(
              node.runtime()
                  .containerStatus(node.running("shared", 0))
                  .getResources()
                  .getLinux()
                  .getCpusetCpus()
                  .split(",", -1))
          .contains("0")
          .doesNotContain(cpu);

      kubelet.stop();
      node.runtime().exit(node.running("pinned", 0), 1);
      kubelet.startAgain();
      node.running("pinned", 1);
      assertThat(node.created("pinned").getLast().getLinux().getResources()).isEqualTo(pinned);
      assertThat(node.podResources(api -> api.list(Empty.getDefaultInstance())).getPodsList())
          .flatMap(pod -> pod.getContainers(0).getCpusList())
          .containsExactly(Long.valueOf(cpu));

      kubelet
          .pods()
          .patch(
              "pinned",
              PatchType.MERGE,
              Json.text(Map.of("spec", kubelet.pods().get("pinned").getSpec()))
                  .replace("\"cpu\":\"1\"", "\"cpu\":\"500m\"")
                  .getBytes(StandardCharsets.UTF_8),
              null);
      kubelet.awaitEvent("Resize is infeasible for Guaranteed Pods");
      kubelet.delete("pinned");
      kubelet.awaitGone("pinned");
      kubelet.run("next", GUARANTEED.formatted("next"));
      assertThat(node.created("next").getFirst().getLinux().getResources().getCpusetCpus())
          .isEqualTo(cpu);
    }
  }

  @Test
  void deletingThePodOfADamagedFileFreesItsCpu(@TempDir Path directory) throws IOException {
    assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "one CPU has to be reserved");
    try (FakeNode node =
        FakeNode.start(directory, "cpuManagerPolicy", "static", "reservedSystemCPUs", "0")) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.run("pinned", GUARANTEED.formatted("pinned"));
      kubelet.stop();
      try (var files = Files.find(directory, 5, (file, _) -> file.endsWith("placement"))) {
        Files.writeString(files.findFirst().orElseThrow(), "{");
      }
      kubelet.startAgain();
      kubelet.delete("pinned");
      kubelet.awaitGone("pinned");
      kubelet.run("next", GUARANTEED.formatted("next"));
    }
  }

  @Test
  void kubeletDoesNotStartWithSettingsThatDoNotFitTheHost(@TempDir Path directory) {
    assertThatThrownBy(() ->
            FakeNode.start(directory, "cpuManagerPolicy", "static", "reservedSystemCPUs", "9999")
                .close())
        .hasMessageContaining("reservedSystemCPUs must list only online CPUs");
  }
}
