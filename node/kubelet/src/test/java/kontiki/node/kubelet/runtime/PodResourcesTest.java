package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.cri.pb.LinuxContainerResources;
import org.junit.jupiter.api.Test;

class PodResourcesTest {
  private static final long MIB = 1 << 20;

  private static final ContainerSpec.Node NODE =
      new ContainerSpec.Node(Path.of("/"), 1000 * MIB, false);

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
  void whatThePodStatesCountsInsteadOfItsContainers() {
    PodSpec equal = pod(amounts("1000m", "1Gi"), amounts("1", "1024Mi"));
    assertThat(PodResources.qos(equal)).isEqualTo(PodResources.Qos.GUARANTEED);
    assertThat(PodResources.ofPod(equal))
        .isEqualTo(new PodResources.PodLimits(1024, 100_000L, 1024 * MIB));

    PodSpec burst = pod(amounts("500m", "300Mi"), amounts("1", "1Gi"));
    assertThat(PodResources.qos(burst)).isEqualTo(PodResources.Qos.BURSTABLE);
    assertThat(PodResources.ofPod(burst).cpuShares()).isEqualTo(512);

    PodSpec nothing = pod(Map.of(), Map.of());
    assertThat(PodResources.ofPod(nothing)).isEqualTo(new PodResources.PodLimits(2, null, null));
  }

  @Test
  void aContainerWithoutALimitHasThePods() {
    PodSpec spec = pod(amounts("500m", "300Mi"), amounts("1", "1Gi"));
    LinuxContainerResources free = PodResources.of(spec, FREE, NODE);
    assertThat(free.getMemoryLimitInBytes()).isEqualTo(1024 * MIB);
    assertThat(free.getCpuQuota()).isEqualTo(100_000);
    assertThat(free.getOomScoreAdj()).as("half of the 200 Mi that nobody claims").isEqualTo(900);
    LinuxContainerResources modest = PodResources.of(spec, MODEST, NODE);
    assertThat(modest.getMemoryLimitInBytes()).isEqualTo(200 * MIB);
    assertThat(modest.getOomScoreAdj()).isEqualTo(800);
  }

  @Test
  void whatRunsOutOfMemoryEndsAsAWhole() {
    PodSpec spec = pod(Map.of(), Map.of());
    ContainerSpec.Node unified = new ContainerSpec.Node(Path.of("/"), 1000 * MIB, true);
    assertThat(PodResources.of(spec, FREE, unified).getUnifiedMap())
        .containsExactly(Map.entry("memory.oom.group", "1"));
    assertThat(PodResources.of(spec, FREE, NODE).getUnifiedMap())
        .as("version 1 has no such file")
        .isEmpty();
  }

  private static Container requestingMemory(String bytes) {
    return new ContainerBuilder()
        .withNewResources()
        .addToRequests("memory", new Quantity(bytes))
        .endResources()
        .build();
  }

  @Test
  void onlyNodeCriticalPodsGetTheOomScoreOfGuaranteedOnes() {
    Container app = requestingMemory("100");
    PodSpecBuilder spec = new PodSpecBuilder().withContainers(app).withPriority(2_000_000_000);
    spec.withPriorityClassName("system-cluster-critical");
    assertThat(PodResources.oomScore(spec.build(), app, 1000)).isEqualTo(900);
    spec.withPriorityClassName("system-node-critical");
    assertThat(PodResources.oomScore(spec.build(), app, 1000)).isEqualTo(-997);
  }

  @Test
  void aSidecarIsNotKilledBeforeItsAppContainers() {
    Container sidecar = requestingMemory("10");
    sidecar.setRestartPolicy("Always");
    PodSpec spec =
        new PodSpecBuilder()
            .withInitContainers(sidecar)
            .withContainers(requestingMemory("300"), requestingMemory("200"))
            .build();
    assertThat(PodResources.oomScore(spec, sidecar, 1000)).isEqualTo(800);
  }
}
