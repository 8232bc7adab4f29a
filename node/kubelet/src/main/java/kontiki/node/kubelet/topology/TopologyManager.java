package kontiki.node.kubelet.topology;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.device.DevicePluginRegistry;
import kontiki.node.kubelet.dra.PodClaims;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.plan.AdmissionResult;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodResizePlanner;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodStateFiles;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves CPUs, memory and devices on NUMA nodes when a pod is admitted, and keeps other
 * containers off exclusive CPUs. Does nothing unless a policy is set. Thread-safe.
 */
public final class TopologyManager {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyManager.class);

  private final @Nullable NodeResources node;
  private final PodStateFiles<Checkpoint> files;
  private final CriRuntime runtime;
  private final DevicePluginRegistry plugins;
  private final Lock admission = new ReentrantLock();
  private final Lock reconciliation = new ReentrantLock();

  /** The CPUs last given to each running container, by ID. */
  @GuardedBy("reconciliation")
  private Map<String, String> applied = Map.of();

  record Checkpoint(String uid, List<Placement> containers) {
    Checkpoint {
      containers = List.copyOf(containers);
    }
  }

  /** An IllegalArgumentException names a setting that does not fit the host. */
  public TopologyManager(
      KubeletConfig config, MachineInfo machine, CriRuntime runtime, DevicePluginRegistry plugins)
      throws IOException {
    this.files =
        new PodStateFiles<>(
            new PodPaths(config.rootDir(), config.logDir()), "placement", Checkpoint.class);
    this.runtime = runtime;
    this.plugins = plugins;
    Map<String, Long> memory = new TreeMap<>();
    machine
        .capacity()
        .forEach((name, amount) -> memory.put(name, amount.getNumericalAmount().longValue()));
    memory.keySet().removeIf(name -> !Placement.isMemory(name));
    this.node = read(config.settings(), memory);
  }

  /** Throws an IllegalArgumentException if a kubelet could not start with these settings. */
  public static void checkFit(KubeletSettings settings) throws IOException {
    var _ = read(settings, MachineInfo.readMemory());
  }

  private static @Nullable NodeResources read(KubeletSettings settings, Map<String, Long> memory)
      throws IOException {
    if (!settings.resources().topology().isEnabled()) {
      return null;
    }
    long total = memory.getOrDefault("memory", 0L);
    var cpu = settings.resources().reserved().amounts().get("cpu");
    var bytes = settings.resources().reserved().amounts().get("memory");
    return NodeResources.of(
        MachineTopology.read(Path.of("/sys/devices/system"), memory),
        settings.resources().topology(),
        cpu == null ? 0 : (int) Math.ceilDiv(cpu.milli(), 1000),
        (bytes == null ? 0 : bytes.units())
            + settings.resources().pressure().hardThreshold(EvictionSignal.MEMORY, total));
  }

  public boolean pinsCpus() {
    return node != null && node.settings().staticCpu();
  }

  /**
   * Places a pod unless it already is.
   *
   * @param isActive whether the pod with a UID will keep its resources
   */
  public AdmissionResult admit(Pod pod, Predicate<String> isActive) throws IOException {
    String uid = pod.getMetadata().getUid();
    if (node == null || files.read(uid).isPresent()) {
      return new AdmissionResult.Admitted();
    }
    Map<String, List<Long>> devices = new TreeMap<>();
    if (node.settings().aligns()) {
      plugins
          .healthyDevices()
          .forEach((resource, nodes) -> {
            if (!PodClaims.provides(pod, resource)
                && nodes.values().stream().anyMatch(set -> set != 0)) {
              devices.put(resource, List.copyOf(nodes.values()));
            }
          });
    }
    List<Checkpoint> others = List.of();
    admission.lock();
    try {
      others = files.readOthers(uid);
      List<Placement> placed =
          new PlacementPlanner(node, others.stream().map(Checkpoint::containers).toList(), devices)
              .plan(pod.getSpec());
      if (!placed.isEmpty()) {
        files.write(uid, new Checkpoint(uid, placed));
        LOG.info("pod={} event=placed placements={}", Store.key(pod), placed);
      }
      return new AdmissionResult.Admitted();
    } catch (PlacementPlanner.RejectedException rejected) {
      if (!others.stream().map(Checkpoint::uid).allMatch(isActive)) {
        return new AdmissionResult.Deferred(
            "waiting for a stopping pod to release its CPUs, memory or devices");
      }
      return new AdmissionResult.Rejected(
          new StatusReason(rejected.reason, String.valueOf(rejected.getMessage())));
    } finally {
      admission.unlock();
    }
  }

  /** Frees what a pod has once its containers have stopped for good. Idempotent. */
  public void release(String uid) throws IOException {
    files.delete(uid);
  }

  public Placement of(String uid, String container) {
    return placements(uid).stream()
        .filter(one -> one.container().equals(container))
        .findFirst()
        .orElse(Placement.NONE);
  }

  public boolean hasExclusiveCpus(String uid) {
    return pinsCpus() && placements(uid).stream().anyMatch(one -> !one.cpus().isEmpty());
  }

  private List<Placement> placements(String uid) {
    try {
      return node == null
          ? List.of()
          : files.read(uid).map(Checkpoint::containers).orElse(List.of());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Returns the CPUs and memory that pods can get for themselves on an empty node. */
  public Placement allocatable() {
    NodeResources all = node;
    if (all == null) {
      return Placement.NONE;
    }
    List<Placement.Block> memory = new ArrayList<>();
    if (all.settings().staticMemory()) {
      all.machine()
          .nodes()
          .forEach((id, numa) ->
              numa.memory()
                  .keySet()
                  .forEach(name ->
                      memory.add(
                          new Placement.Block(
                              name, 1L << id, all.allocatableBytes(name, 1L << id)))));
    }
    memory.removeIf(block -> block.amount() == 0);
    return new Placement(
        "",
        false,
        all.machine().cpus().stream()
            .map(MachineTopology.Cpu::id)
            .filter(id -> pinsCpus() && !all.reservedCpus().contains(id))
            .toList(),
        memory);
  }

  /**
   * Adds a container's CPUs and NUMA nodes. With exclusive CPUs, a quota would only add latency.
   */
  public LinuxContainerResources applyTo(
      LinuxContainerResources resources, String uid, String container) {
    if (node == null) {
      return resources;
    }
    Placement placement = of(uid, container);
    LinuxContainerResources.Builder result = resources.toBuilder();
    if (pinsCpus() && placement.cpus().isEmpty()) {
      result.setCpusetCpus(sharedPool());
    } else if (pinsCpus()) {
      result.setCpusetCpus(format(placement.cpus())).setCpuQuota(-1);
    }
    placement
        .memory()
        .forEach(block -> result.setCpusetMems(format(Placement.nodeIds(block.nodes()))));
    return result.build();
  }

  /**
   * Returns why a pod cannot be resized from one spec to another, if its placement forbids that.
   */
  public Optional<StatusReason> checkResize(PodSpec from, PodSpec to) {
    if (node == null
        || PodCgroupResourceCalculator.qos(from) != PodCgroupResourceCalculator.Qos.GUARANTEED
        || PodCgroupResourceCalculator.hasPodLevelResources(from)) {
      return Optional.empty();
    }
    String manager =
        pinsCpus() && !limits(from, "cpu").equals(limits(to, "cpu"))
            ? "CPU Manager policy \"static\""
            : node.settings().staticMemory() && !limits(from, "memory").equals(limits(to, "memory"))
                ? "Memory Manager policy \"Static\""
                : null;
    return Optional.ofNullable(manager)
        .map(name ->
            new StatusReason(
                "Infeasible", "Resize is infeasible for Guaranteed Pods alongside " + name));
  }

  private static List<Optional<Quantity>> limits(PodSpec spec, String resource) {
    return PodResizePlanner.resources(spec).values().stream()
        .map(one -> Optional.ofNullable(one.getLimits().get(resource)))
        .toList();
  }

  /**
   * Moves running containers to the current shared pool, and returns when to do so again. Requires
   * {@link #pinsCpus}.
   */
  public Duration reconcile() {
    reconciliation.lock();
    try {
      Map<String, String> current = new HashMap<>();
      var containers = runtime.listContainers(RuntimeStateReader.RUNNING_CONTAINERS);
      String pool = sharedPool();
      for (var container : containers) {
        String uid = container.getLabelsOrDefault(CriLabels.POD_UID, "");
        if (!uid.isEmpty()
            && of(uid, container.getMetadata().getName()).cpus().isEmpty()
            && (pool.equals(applied.get(container.getId())) || update(container.getId(), pool))) {
          current.put(container.getId(), pool);
        }
      }
      applied = current;
    } catch (CriException unreachable) {
      LOG.warn("event=cpus-not-updated error={}", unreachable.getMessage());
    } finally {
      reconciliation.unlock();
    }
    return Objects.requireNonNull(node).settings().reconcilePeriod();
  }

  private boolean update(String id, String cpus) {
    try {
      runtime.updateContainerResources(
          id, LinuxContainerResources.newBuilder().setCpusetCpus(cpus).build());
      return true;
    } catch (CriException failure) {
      LOG.warn("id={} event=cpus-not-updated error={}", id, failure.getMessage());
      return false;
    }
  }

  private String sharedPool() {
    try {
      return format(
          Objects.requireNonNull(node)
              .sharedPool(files.readOthers("").stream().flatMap(pod -> pod.containers.stream())));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String format(List<Integer> ids) {
    return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
