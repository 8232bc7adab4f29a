package kontiki.node.kubelet.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.settings.TopologySettings;
import kontiki.node.kubelet.topology.MachineTopology.Cpu;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plans on two NUMA nodes, each with 8 GiB, two caches and four cores. CPUs 2N and 2N+1 share a
 * core.
 */
class PlacementPlannerTest {
  private static final String GPU = "example.com/gpu";
  private static final String MEMORY =
      "memoryManagerPolicy: Static, reservedMemory: [{numaNode: 0, limits: {memory: 1Gi}}]";
  private static final MachineTopology.NumaNode NODE =
      new MachineTopology.NumaNode(Map.of("memory", 8L << 30), List.of(10, 10));
  private static final MachineTopology MACHINE =
      new MachineTopology(
          IntStream.range(0, 16)
              .mapToObj(id -> new Cpu(id, id / 2, id / 4, id / 8, id / 8))
              .toList(),
          new TreeMap<>(Map.of(0, NODE, 1, NODE)));

  private final List<List<Placement>> pods = new ArrayList<>();

  private static NodeResources node(String fields) {
    JsonObject file =
        Yaml.parseObject(
            ("{cpuManagerPolicy: static, " + fields.replace("MEMORY", MEMORY) + "}")
                .getBytes(StandardCharsets.UTF_8),
            JsonLimits.REQUEST,
            _ -> {});
    return NodeResources.of(MACHINE, KubeletSettings.of(file).resources().topology(), 1, 1L << 30);
  }

  /**
   * Admits containers such as "i2+1/4/1": an init container with 2 CPUs, and one with 1 CPU, 4 GiB
   * and a GPU.
   */
  private String admit(NodeResources node, String containers) {
    PodSpec spec = new PodSpec();
    for (String container : containers.split("\\+", -1)) {
      String[] amounts = container.replace("i", "").split("/", -1);
      (container.startsWith("i") ? spec.getInitContainers() : spec.getContainers())
          .add(
              new ContainerBuilder()
                  .withName("c" + PodSpecContainers.all(spec).size())
                  .withNewResources()
                  .addToLimits("cpu", new Quantity(amounts[0]))
                  .addToLimits(
                      "memory", new Quantity((amounts.length > 1 ? amounts[1] : "1") + "Gi"))
                  .addToLimits(GPU, new Quantity(amounts.length > 2 ? amounts[2] : "0"))
                  .endResources()
                  .build());
    }
    try {
      pods.add(new PlacementPlanner(node, pods, Map.of(GPU, List.of(2L, 2L))).plan(spec));
    } catch (PlacementPlanner.RejectedException rejected) {
      return rejected.reason;
    }
    return pods.getLast().stream()
        .map(one ->
            one.cpus().stream().map(Integer::toHexString).collect(Collectors.joining())
                + one.memory().stream()
                    .map(block -> "@" + block.nodes())
                    .collect(Collectors.joining()))
        .collect(Collectors.joining("+"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topologyManagerPolicy: none | 2 1+1.5 8 5 i4+2+1 | 23 1 89abcdef UnexpectedAdmissionError 4567+45+6
          reservedSystemCPUs: '0-2,4' | 2 1 | 67 3
          cpuManagerPolicyOptions: {full-pcpus-only: true} | 1 2 14 | SMTAlignmentError 23 SMTAlignmentError
          cpuManagerPolicyOptions: {distribute-cpus-across-numa: true} | 10 | 1234589abc
          cpuManagerPolicyOptions: {prefer-align-cpus-by-uncorecache: true} | 4 2 | 4567 23
          topologyManagerPolicy: single-numa-node | 9 2/1/1 6 2/1/2 | TopologyAffinityError 89 234567 TopologyAffinityError
          topologyManagerPolicy: restricted | 9 | 189abcdef
          topologyManagerPolicy: restricted | 6 6 3 | 234567 89abcd TopologyAffinityError
          topologyManagerPolicy: best-effort | 6 6 3 | 234567 89abcd 1ef
          topologyManagerPolicy: restricted, topologyManagerScope: pod | 4+4 | 89ab+cdef
          topologyManagerPolicy: restricted, MEMORY | 2/8 i2/7+2/7 1 | 89@2 23@1+23@1 TopologyAffinityError
          MEMORY | 9e18 1/9999999999 1 | UnexpectedAdmissionError UnexpectedAdmissionError 1@1
          MEMORY | 0.5/9 0.5/1 | @3 @3
          MEMORY | 0.5/1 0.5/9 | @1 UnexpectedAdmissionError
          """)
  void placesPodsInOrder(String fields, String requests, String expected) {
    NodeResources node = node(fields);
    assertThat(Stream.of(requests.split(" ")).map(pod -> admit(node, pod)))
        .containsExactly(expected.split(" ", -1));
  }

  @Test
  void nothingIsGivenOutTwice() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (String policy : List.of("none", "best-effort", "restricted", "single-numa-node")) {
      for (String option :
          List.of(
              TopologySettings.FULL_CORES,
              TopologySettings.ACROSS_NUMA,
              TopologySettings.BY_CACHE,
              TopologySettings.STRICT_RESERVATION)) {
        NodeResources node =
            node(
                "MEMORY, topologyManagerPolicy: %s, topologyManagerScope: %s, cpuManagerPolicyOptions: {%s: true}"
                    .formatted(policy, random.nextBoolean() ? "pod" : "container", option));
        pods.clear();
        for (int step = 0; step < 50; step++) {
          pods.removeIf(_ -> random.nextInt(5) == 0);
          int init = random.nextInt(1, 5);
          int main = random.nextInt(1, 10);
          if (!admit(node, "i%d+%d/%d".formatted(init, main, random.nextInt(1, 10)))
              .endsWith("Error")) {
            assertThat(pods.getLast().getLast().cpus()).hasSize(main);
            assertThat(cpus(pods.getLast())).hasSize(Math.max(init, main));
          }
          List<Integer> exclusive = pods.stream().flatMap(PlacementPlannerTest::cpus).toList();
          assertThat(exclusive)
              .doesNotHaveDuplicates()
              .doesNotContain(0)
              .doesNotContainAnyElementsOf(node.sharedPool(pods.stream().flatMap(List::stream)));
          for (long set : node.nodeSets()) {
            assertThat(pods.stream().mapToLong(pod -> pod.getLast().amount("memory", set)).sum())
                .isLessThanOrEqualTo(node.allocatableBytes("memory", set));
          }
        }
      }
    }
  }

  private static Stream<Integer> cpus(List<Placement> pod) {
    return pod.stream().flatMap(one -> one.cpus().stream()).distinct();
  }

  @Test
  void closestNodesComeFirst() {
    SortedMap<Integer, MachineTopology.NumaNode> nodes = new TreeMap<>();
    List.of(List.of(10, 30, 12), List.of(30, 10, 20), List.of(12, 20, 10))
        .forEach(distances ->
            nodes.put(nodes.size(), new MachineTopology.NumaNode(Map.of(), distances)));
    assertThat(new MachineTopology(List.of(), nodes).nodeSets(true))
        .containsExactly(1L, 2L, 4L, 5L, 6L, 3L, 7L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "reservedSystemCPUs: 3-1|such as 0-3,8",
        "reservedSystemCPUs: 16|online CPUs",
        "reservedSystemCPUs: 0-15|not all",
        "cpuManagerPolicyOptions: {align-by-socket: true}|keys from",
        "reservedMemory: '0:cpu=1'|by NUMA node",
        "memoryManagerPolicy: Static, reservedMemory: '0:memory=1Gi;1:memory=1Gi'|add up"
      })
  void rejectsInvalidSettings(String fields, String message) {
    assertThatThrownBy(() -> node(fields)).hasMessageContaining(message);
  }
}
