package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.settings.CgroupSettings;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodCgroupResourceCalculatorTest {
  private static final long MIB = 1 << 20;

  private static final ContainerConfigBuilder.NodeInfo NODE =
      new ContainerConfigBuilder.NodeInfo(Path.of("/"), 1000 * MIB, false);

  private static final Container MODEST =
      new ContainerBuilder()
          .withName("modest")
          .withNewResources()
          .addToRequests("memory", new Quantity("100Mi"))
          .addToLimits("memory", new Quantity("200Mi"))
          .endResources()
          .build();
  private static final Container FREE = new ContainerBuilder().withName("free").build();

  private static PodSpec pod(Map<String, Quantity> requests, Map<String, Quantity> limits) {
    return new PodSpecBuilder()
        .addToContainers(MODEST, FREE)
        .withNewResources()
        .withRequests(requests)
        .withLimits(limits)
        .endResources()
        .build();
  }

  private static Map<String, Quantity> amounts(String cpu, String memory) {
    return Map.of("cpu", new Quantity(cpu), "memory", new Quantity(memory));
  }

  @Test
  void hugeQuantitiesDoNotOverflow() {
    PodSpec huge = pod(amounts("9e18", "9e18"), amounts("9223372036854775807", "1e30"));

    assertThat(PodCgroupResourceCalculator.ofPod(huge))
        .isEqualTo(new PodCgroupResourceCalculator.PodLimits(262_144, 100_000_000_000L, 1L << 50));
    assertThat(PodCgroupResourceCalculator.oomScore(huge, FREE, 1000 * MIB)).isEqualTo(3);
  }

  @Test
  void zeroLimitMeansUnlimitedAndOverheadIsAdded() {
    assertThat(PodCgroupResourceCalculator.ofPod(pod(Map.of(), amounts("0", "0"))))
        .isEqualTo(new PodCgroupResourceCalculator.PodLimits(2, null, null));

    PodSpec sandboxed = pod(amounts("1", "100Mi"), amounts("1", "100Mi"));
    sandboxed.setOverhead(amounts("500m", "20Mi"));
    assertThat(PodCgroupResourceCalculator.ofPod(sandboxed))
        .isEqualTo(new PodCgroupResourceCalculator.PodLimits(1536, 150_000L, 120 * MIB));
  }

  @Test
  void podLevelLimitRequiresCgroupController(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("cgroup.controllers"), "cpu");
    Files.createFile(Files.createDirectory(root.resolve("pod")).resolve("cpu.max"));
    CgroupManager cgroups = new CgroupManager(root);

    assertThat(PodCgroupResourceCalculator.limitedByPod(pod(Map.of(), amounts("1", "1Gi"))))
        .containsExactly("cpu", "memory");
    cgroups.requireController("/pod", "cpu");
    assertThatThrownBy(() -> cgroups.requireController("/pod", "memory"))
        .hasMessageContaining("memory limit cannot be enforced");
  }

  @Test
  void podLevelResourcesOverrideContainerSum() {
    PodSpec equal = pod(amounts("1000m", "1Gi"), amounts("1", "1024Mi"));
    assertThat(PodCgroupResourceCalculator.qos(equal))
        .isEqualTo(PodCgroupResourceCalculator.Qos.GUARANTEED);
    assertThat(PodCgroupResourceCalculator.ofPod(equal))
        .isEqualTo(new PodCgroupResourceCalculator.PodLimits(1024, 100_000L, 1024 * MIB));

    PodSpec burst = pod(amounts("500m", "300Mi"), amounts("1", "1Gi"));
    assertThat(PodCgroupResourceCalculator.qos(burst))
        .isEqualTo(PodCgroupResourceCalculator.Qos.BURSTABLE);
    assertThat(PodCgroupResourceCalculator.ofPod(burst).cpuShares()).isEqualTo(512);

    PodSpec nothing = pod(Map.of(), Map.of());
    assertThat(PodCgroupResourceCalculator.ofPod(nothing))
        .isEqualTo(new PodCgroupResourceCalculator.PodLimits(2, null, null));
  }

  @Test
  void containerWithoutLimitInheritsPodLimit() {
    PodSpec spec = pod(amounts("500m", "300Mi"), amounts("1", "1Gi"));
    LinuxContainerResources free = resources(spec, FREE, NODE);
    assertThat(free.getMemoryLimitInBytes()).isEqualTo(1024 * MIB);
    assertThat(free.getCpuQuota()).isEqualTo(100_000);
    assertThat(free.getOomScoreAdj())
        .as("half of the 200 Mi that no container requests")
        .isEqualTo(900);
    LinuxContainerResources modest = resources(spec, MODEST, NODE);
    assertThat(modest.getMemoryLimitInBytes()).isEqualTo(200 * MIB);
    assertThat(modest.getOomScoreAdj()).isEqualTo(800);
  }

  @Test
  void oomKillsWholeCgroup() {
    PodSpec spec = pod(Map.of(), Map.of());
    ContainerConfigBuilder.NodeInfo unified =
        new ContainerConfigBuilder.NodeInfo(Path.of("/"), 1000 * MIB, true);
    assertThat(resources(spec, FREE, unified).getUnifiedMap())
        .containsExactly(Map.entry("memory.oom.group", "1"));
    assertThat(resources(spec, FREE, NODE).getUnifiedMap())
        .as("cgroup v1 has no such file")
        .isEmpty();
  }

  private static LinuxContainerResources resources(
      PodSpec spec, Container container, ContainerConfigBuilder.NodeInfo node) {
    Pod pod = new PodBuilder().withNewMetadata().endMetadata().withSpec(spec).build();
    return ContainerCgroupResources.of(pod, container, node);
  }

  private static ContainerConfigBuilder.NodeInfo withSwap(boolean unified, Object... fields) {
    CgroupSettings settings = KubeletSettings.of(JsonObject.of(fields)).cgroups();
    return new ContainerConfigBuilder.NodeInfo(
        Path.of("/"), 1000 * MIB, 500 * MIB, unified, true, settings, false);
  }

  @Test
  void onlyBurstableContainersSwapAndOnlyWithLimitedSwap() {
    PodSpec spec = new PodSpecBuilder().withContainers(MODEST, FREE).build();
    var limited = withSwap(true, "memorySwap", JsonObject.of("swapBehavior", "LimitedSwap"));
    String file = "memory.swap.max";

    assertThat(resources(spec, MODEST, withSwap(true)).getUnifiedMap()).containsEntry(file, "0");
    assertThat(resources(spec, MODEST, withSwap(false)).getMemorySwapLimitInBytes())
        .isEqualTo(200 * MIB);
    assertThat(resources(spec, MODEST, limited).getUnifiedMap())
        .as("a tenth of the swap, for a tenth of the memory")
        .containsEntry(file, Long.toString(50 * MIB));
    assertThat(resources(spec, FREE, limited).getUnifiedMap()).containsEntry(file, "0");
    spec.setPriority(2_000_000_000);
    assertThat(resources(spec, MODEST, limited).getUnifiedMap())
        .as("a critical pod")
        .containsEntry(file, "0");
  }

  @Test
  void cpuQuotasAndGroupKillsCanBeTurnedOff() {
    var node = withSwap(true, "cpuCFSQuota", false, "singleProcessOOMKill", true);

    var resources = resources(pod(Map.of(), amounts("1", "1Gi")), FREE, node);

    assertThat(resources.getCpuQuota()).isZero();
    assertThat(resources.getUnifiedMap()).doesNotContainKey("memory.oom.group");
  }

  private static Container requestingMemory(String bytes) {
    return new ContainerBuilder()
        .withNewResources()
        .addToRequests("memory", new Quantity(bytes))
        .endResources()
        .build();
  }

  @Test
  void onlyNodeCriticalPodsGetGuaranteedOomScore() {
    Container app = requestingMemory("100");
    PodSpecBuilder spec = new PodSpecBuilder().withContainers(app).withPriority(2_000_000_000);
    spec.withPriorityClassName("system-cluster-critical");
    assertThat(PodCgroupResourceCalculator.oomScore(spec.build(), app, 1000)).isEqualTo(900);
    spec.withPriorityClassName("system-node-critical");
    assertThat(PodCgroupResourceCalculator.oomScore(spec.build(), app, 1000)).isEqualTo(-997);
  }

  @Test
  void initContainerWithoutLimitLiftsPodLimitUnlessItFollowsSidecar() {
    Container sidecar = MODEST.edit().withRestartPolicy("Always").build();
    PodSpecBuilder spec = new PodSpecBuilder().withContainers(MODEST);

    assertThat(
            PodCgroupResourceCalculator.ofPod(spec.withInitContainers(FREE, sidecar).build())
                .memoryBytes())
        .isNull();
    assertThat(
            PodCgroupResourceCalculator.ofPod(spec.withInitContainers(sidecar, FREE).build())
                .memoryBytes())
        .isEqualTo(400 * MIB);
  }

  @Test
  void sidecarIsNotOomKilledBeforeAppContainers() {
    Container sidecar = requestingMemory("10");
    sidecar.setRestartPolicy("Always");
    PodSpec spec =
        new PodSpecBuilder()
            .withInitContainers(sidecar)
            .withContainers(requestingMemory("300"), requestingMemory("200"))
            .build();
    assertThat(PodCgroupResourceCalculator.oomScore(spec, sidecar, 1000)).isEqualTo(800);
  }
}
