package kontiki.node.kubelet.topology;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.settings.TopologySettings;
import kontiki.node.kubelet.topology.MachineTopology.Cpu;
import kontiki.node.kubelet.topology.Placement.Block;

/**
 * Places the containers of one pod on CPUs and NUMA nodes. As in Kubernetes, a set of nodes is
 * preferred if, for each resource, no smaller set could hold the request on an empty machine. Pure.
 */
final class PlacementPlanner {
  private static final long ANY_NODES = -1;
  private static final String CPU = "cpu";

  private final NodeResources node;
  private final TopologySettings settings;
  private final List<List<Placement>> others;
  private final Map<String, List<Long>> devices;
  private final List<Placement> placed = new ArrayList<>();

  /** Thrown if the pod does not fit. The reason is for its status. */
  static final class RejectedException extends Exception {
    private static final long serialVersionUID = 1L;
    final String reason;

    RejectedException(String reason, String message) {
      super(message);
      this.reason = reason;
    }
  }

  /** Whether a request fits on a set of nodes if they are empty, and whether it does now. */
  private record Demand(LongPredicate couldFit, LongPredicate fits) {}

  /**
   * Creates a planner for one call of {@link #plan}.
   *
   * @param others the placements of each other pod
   * @param devices the NUMA nodes of each healthy device, for the resources that report any
   */
  PlacementPlanner(
      NodeResources node, List<List<Placement>> others, Map<String, List<Long>> devices) {
    this.node = node;
    this.settings = node.settings();
    this.others = others;
    this.devices = devices;
  }

  /** Returns the placements of the containers that need one, in the order in which they start. */
  List<Placement> plan(PodSpec spec) throws RejectedException {
    boolean pinned =
        PodCgroupResourceCalculator.qos(spec) == PodCgroupResourceCalculator.Qos.GUARANTEED
            && !PodCgroupResourceCalculator.hasPodLevelResources(spec);
    List<Container> containers = PodSpecContainers.all(spec);
    Predicate<Container> exitsFirst =
        one ->
            !PodSpecContainers.isSidecar(one)
                && spec.getInitContainers().stream()
                    .anyMatch(init -> init.getName().equals(one.getName()));
    Map<String, Long> total = new TreeMap<>();
    containers.forEach(one -> total.putAll(requests(one, pinned)));
    total.replaceAll((resource, _) ->
        peak(containers, exitsFirst, one -> requests(one, pinned).getOrDefault(resource, 0L)));
    long podNodes = settings.podScope() ? align(total) : ANY_NODES;
    for (Container container : containers) {
      Map<String, Long> requests = requests(container, pinned);
      if (!requests.isEmpty()) {
        long nodes = settings.podScope() ? podNodes : align(requests);
        List<Block> blocks = new ArrayList<>(takeMemory(memoryOf(requests), nodes));
        for (String resource : devices.keySet()) {
          blocks.addAll(takeDevices(resource, requests.getOrDefault(resource, 0L), nodes));
        }
        placed.add(
            new Placement(
                container.getName(),
                exitsFirst.test(container),
                takeCpus(requests.getOrDefault(CPU, 0L), nodes),
                blocks));
      }
    }
    return placed;
  }

  private Map<String, Long> requests(Container container, boolean pinned) {
    Map<String, Long> requests = new TreeMap<>();
    Map<String, Quantity> limits = PodSpecDefaults.resources(container).getLimits();
    limits.forEach((resource, quantity) -> {
      double amount = Math.min(quantity.getNumericalAmount().doubleValue(), 0x1p50);
      boolean managed =
          resource.equals(CPU)
              ? pinned && settings.staticCpu() && amount == Math.rint(amount)
              : Placement.isMemory(resource)
                  ? pinned && settings.staticMemory()
                  : devices.containsKey(resource);
      if (managed && amount > 0) {
        requests.put(resource, (long) Math.ceil(amount));
      }
    });
    return requests;
  }

  private long align(Map<String, Long> requests) throws RejectedException {
    if (!settings.aligns() || requests.isEmpty()) {
      return ANY_NODES;
    }
    List<Demand> demands = demands(requests);
    List<Long> fitting =
        node.nodeSets().stream()
            .filter(set -> demands.stream().allMatch(one -> one.fits.test(set)))
            .toList();
    if (settings.policy() == TopologySettings.Policy.BEST_EFFORT) {
      return fitting.isEmpty() ? ANY_NODES : fitting.getFirst();
    }
    if (!fitting.isEmpty()) {
      int width = Long.bitCount(fitting.getFirst());
      boolean preferred =
          node.nodeSets().stream()
              .filter(set -> Long.bitCount(set) < width)
              .noneMatch(set -> demands.stream().anyMatch(one -> one.couldFit.test(set)));
      if (width == 1 || (preferred && settings.policy() == TopologySettings.Policy.RESTRICTED)) {
        return fitting.getFirst();
      }
    }
    throw new RejectedException(
        "TopologyAffinityError", "Resources cannot be allocated with Topology locality");
  }

  private List<Demand> demands(Map<String, Long> requests) {
    List<Demand> demands = new ArrayList<>();
    requests.forEach((resource, count) -> {
      if (resource.equals(CPU)) {
        List<Cpu> free = freeCpus();
        demands.add(
            demand(
                count, nodesOf(node.machine().cpus()), nodesOf(free), nodesOf(reusableCpus(free))));
      } else if (devices.containsKey(resource)) {
        demands.add(
            demand(
                count,
                counts(devices.get(resource).stream()),
                freeDevices(resource),
                reusableDevices(resource)));
      }
    });
    if (!memoryOf(requests).isEmpty()) {
      demands.add(memoryDemand(memoryOf(requests)));
    }
    return demands;
  }

  /** The scheduler counts what init containers leave behind only once, so it has to be reused. */
  private static Demand demand(
      long count, Map<Long, Long> all, Map<Long, Long> free, Map<Long, Long> reusable) {
    return new Demand(
        set -> countIn(all, set) >= count,
        set ->
            countIn(free, set) >= count && countIn(reusable, set) == countIn(reusable, ANY_NODES));
  }

  private static long countIn(Map<Long, Long> counts, long set) {
    return counts.entrySet().stream()
        .filter(one -> (one.getKey() & set) != 0)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static Map<Long, Long> nodesOf(List<Cpu> cpus) {
    return counts(cpus.stream().map(cpu -> 1L << cpu.node()));
  }

  private static Map<Long, Long> counts(Stream<Long> sets) {
    return sets.collect(Collectors.toMap(set -> set, _ -> 1L, Long::sum, TreeMap::new));
  }

  private List<Cpu> freeCpus() {
    Set<Integer> used = new HashSet<>(node.reservedCpus());
    Stream.concat(
            others.stream().flatMap(List::stream), placed.stream().filter(one -> !one.exitsFirst()))
        .forEach(one -> used.addAll(one.cpus()));
    Set<Integer> usedCores =
        node.machine().cpus().stream()
            .filter(cpu -> fullCores() && used.contains(cpu.id()))
            .map(Cpu::core)
            .collect(Collectors.toSet());
    return node.machine().cpus().stream()
        .filter(cpu -> !used.contains(cpu.id()) && !usedCores.contains(cpu.core()))
        .toList();
  }

  private List<Cpu> reusableCpus(List<Cpu> free) {
    return free.stream()
        .filter(cpu -> placed.stream().anyMatch(one -> one.cpus().contains(cpu.id())))
        .toList();
  }

  private boolean fullCores() {
    return settings.options().contains(TopologySettings.FULL_CORES);
  }

  private List<Integer> takeCpus(long count, long nodes) throws RejectedException {
    List<Cpu> free = freeCpus();
    int threads = node.machine().threadsPerCore();
    if (fullCores() && count % threads != 0) {
      throw new RejectedException(
          "SMTAlignmentError",
          "SMT Alignment Error: requested %d cpus not multiple cpus per core = %d"
              .formatted(count, threads));
    }
    if (count > free.size()) {
      throw fullCores()
          ? new RejectedException(
              "SMTAlignmentError",
              "SMT Alignment Error: not enough free physical CPUs: available physical CPUs = %d, requested CPUs = %d, CPUs per core = %d"
                  .formatted(free.size(), count, threads))
          : unexpected(
              "not enough cpus available to satisfy request: requested=%d, available=%d"
                  .formatted(count, free.size()));
    }
    Set<Cpu> taken = new HashSet<>();
    for (List<Cpu> pool :
        List.of(reusableCpus(free), free.stream().filter(cpu -> cpu.isIn(nodes)).toList(), free)) {
      taken.addAll(
          CpuSelector.select(
              node.machine(),
              pool.stream().filter(cpu -> !taken.contains(cpu)).toList(),
              (int) count - taken.size(),
              settings.options()));
    }
    return taken.stream().map(Cpu::id).sorted().toList();
  }

  private static Map<String, Long> memoryOf(Map<String, Long> requests) {
    Map<String, Long> memory = new TreeMap<>(requests);
    memory.keySet().removeIf(resource -> !Placement.isMemory(resource));
    return memory;
  }

  /**
   * The kernel decides where in its set a container's memory is, so different sets must not
   * overlap.
   */
  private Demand memoryDemand(Map<String, Long> requests) {
    Set<Long> inUse =
        Stream.concat(others.stream().flatMap(List::stream), placed.stream())
            .flatMap(one -> one.memory().stream())
            .map(Block::nodes)
            .collect(Collectors.toSet());
    return new Demand(
        set ->
            requests.entrySet().stream()
                .allMatch(one -> one.getValue() <= node.allocatableBytes(one.getKey(), set)),
        set ->
            inUse.stream().allMatch(other -> other == set || (other & set) == 0)
                && requests.entrySet().stream()
                    .allMatch(one ->
                        one.getValue() + (inUse.contains(set) ? used(one.getKey(), set) : 0)
                            <= node.allocatableBytes(one.getKey(), set)));
  }

  private List<Block> takeMemory(Map<String, Long> requests, long aligned)
      throws RejectedException {
    if (requests.isEmpty()) {
      return List.of();
    }
    long nodes =
        aligned != ANY_NODES
            ? aligned
            : node.nodeSets().stream()
                .filter(memoryDemand(requests).fits::test)
                .findFirst()
                .orElseThrow(() -> unexpected("no set of NUMA nodes with enough free memory"));
    return requests.entrySet().stream()
        .map(one -> new Block(one.getKey(), nodes, one.getValue()))
        .toList();
  }

  private Map<Long, Long> freeDevices(String resource) {
    Map<Long, Long> free = counts(devices.getOrDefault(resource, List.of()).stream());
    free.replaceAll((set, count) -> Math.max(0, count - used(resource, set)));
    return free;
  }

  private Map<Long, Long> reusableDevices(String resource) {
    Map<Long, Long> reusable = freeDevices(resource);
    reusable.replaceAll((set, _) ->
        peak(placed, Placement::exitsFirst, one -> one.amount(resource, set))
            - usedByPod(resource, set));
    return reusable;
  }

  private List<Block> takeDevices(String resource, long count, long nodes)
      throws RejectedException {
    Map<Long, Long> aligned = freeDevices(resource);
    aligned.keySet().removeIf(set -> (set & nodes) == 0);
    Map<Long, Long> taken = new TreeMap<>();
    long needed = count;
    for (Map<Long, Long> pool :
        List.of(reusableDevices(resource), aligned, freeDevices(resource))) {
      for (Map.Entry<Long, Long> one : pool.entrySet()) {
        long amount = Math.min(needed, one.getValue() - taken.getOrDefault(one.getKey(), 0L));
        if (amount > 0) {
          taken.merge(one.getKey(), amount, Long::sum);
          needed -= amount;
        }
      }
    }
    if (needed > 0) {
      throw unexpected("not enough healthy devices of " + resource);
    }
    return taken.entrySet().stream()
        .map(one -> new Block(resource, one.getKey(), one.getValue()))
        .toList();
  }

  private long used(String resource, long set) {
    return usedByPod(resource, set)
        + others.stream()
            .mapToLong(pod -> peak(pod, Placement::exitsFirst, one -> one.amount(resource, set)))
            .sum();
  }

  private long usedByPod(String resource, long set) {
    return placed.stream()
        .filter(one -> !one.exitsFirst())
        .mapToLong(one -> one.amount(resource, set))
        .sum();
  }

  /** Returns the most that a pod's containers, which start in this order, use at one time. */
  private static <T> long peak(
      List<T> containers, Predicate<T> exitsFirst, ToLongFunction<T> amount) {
    long running = 0;
    long peak = 0;
    for (T container : containers) {
      peak = Math.max(peak, running + amount.applyAsLong(container));
      running += exitsFirst.test(container) ? 0 : amount.applyAsLong(container);
    }
    return peak;
  }

  private static RejectedException unexpected(String cause) {
    return new RejectedException(
        "UnexpectedAdmissionError", "Allocate failed due to " + cause + ", which is unexpected");
  }
}
