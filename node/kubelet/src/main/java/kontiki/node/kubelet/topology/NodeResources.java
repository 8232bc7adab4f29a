package kontiki.node.kubelet.topology;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.kubelet.settings.TopologySettings;
import kontiki.node.kubelet.topology.MachineTopology.Cpu;

/**
 * What the managers can give to pods.
 *
 * @param nodeSets the sets of NUMA nodes that a container can be aligned to, best first
 */
record NodeResources(
    MachineTopology machine,
    TopologySettings settings,
    Set<Integer> reservedCpus,
    List<Long> nodeSets) {
  /** The number of sets doubles with each node. */
  private static final int MAX_NUMA_NODES = 16;

  /**
   * Checks the settings against the machine, or throws an IllegalArgumentException.
   *
   * @param reservedCpuCount the reserved amount of CPU, rounded up
   * @param reservedBytes the reserved memory plus its hard eviction threshold
   */
  static NodeResources of(
      MachineTopology machine,
      TopologySettings settings,
      int reservedCpuCount,
      long reservedBytes) {
    Set<Integer> reserved =
        settings.reservedCpus().isEmpty()
            ? CpuSelector.select(machine, machine.cpus(), reservedCpuCount, Set.of()).stream()
                .map(Cpu::id)
                .collect(Collectors.toSet())
            : settings.reservedCpus();
    checkArgument(
        machine.cpus().stream().map(Cpu::id).toList().containsAll(reserved),
        "reservedSystemCPUs must list only online CPUs");
    checkArgument(
        !settings.staticCpu() || (!reserved.isEmpty() && reserved.size() < machine.cpus().size()),
        "the static CPU policy needs some, but not all, CPUs in reservedSystemCPUs, systemReserved"
            + " or kubeReserved");
    long listed =
        settings.reservedMemory().values().stream()
            .mapToLong(node -> node.getOrDefault("memory", 0L))
            .sum();
    checkArgument(
        !settings.staticMemory()
            || (listed > 0
                && listed == reservedBytes
                && machine.nodes().keySet().containsAll(settings.reservedMemory().keySet())),
        "reservedMemory must list existing NUMA nodes, and add up to systemReserved, kubeReserved and the hard eviction threshold: %d bytes"
            .formatted(reservedBytes));
    boolean needsSets = settings.aligns() || settings.staticMemory();
    int limit =
        settings.aligns() ? Math.min(settings.maxNumaNodes(), MAX_NUMA_NODES) : MAX_NUMA_NODES;
    checkArgument(
        !needsSets
            || (machine.nodes().size() <= limit && machine.nodes().lastKey() < Long.SIZE - 1),
        "the host has more than "
            + limit
            + " NUMA nodes: raise max-allowable-numa-nodes, up to "
            + MAX_NUMA_NODES);
    return new NodeResources(
        machine,
        settings,
        reserved,
        needsSets
            ? machine.nodeSets(settings.options().contains(TopologySettings.CLOSEST_NODES))
            : List.of());
  }

  long allocatableBytes(String resource, long nodes) {
    long sum = 0;
    for (var node : machine.nodes().entrySet()) {
      if ((nodes >> node.getKey() & 1) != 0) {
        sum +=
            Math.max(
                0,
                node.getValue().memory().getOrDefault(resource, 0L)
                    - settings
                        .reservedMemory()
                        .getOrDefault(node.getKey(), Map.of())
                        .getOrDefault(resource, 0L));
      }
    }
    return sum;
  }

  /** Returns the CPUs of the containers that have no exclusive ones. */
  List<Integer> sharedPool(Stream<Placement> placements) {
    Set<Integer> excluded =
        new HashSet<>(
            settings.options().contains(TopologySettings.STRICT_RESERVATION)
                ? reservedCpus
                : Set.of());
    placements.forEach(one -> excluded.addAll(one.cpus()));
    List<Integer> pool =
        machine.cpus().stream().map(Cpu::id).filter(id -> !excluded.contains(id)).toList();
    // For the runtime, an empty list would mean all CPUs, including the exclusive ones.
    return pool.isEmpty() ? reservedCpus.stream().sorted().toList() : pool;
  }
}
