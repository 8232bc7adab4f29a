package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.csi.CsiVolumeStatsProvider;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;

/**
 * Builds the {@code /stats/summary} response in the format of Kubernetes' Summary API v1alpha1.
 * {@code usageNanoCores} is present from the second request on.
 */
final class StatsSummaryBuilder {
  private final KubeletConfig config;
  private final PodPaths paths;
  private final long nodeMemory;
  private final CpuRateTracker rates = new CpuRateTracker();
  private final VolumeStatsProvider volumes = new VolumeStatsProvider();
  private final CsiVolumeStatsProvider drivers;
  private final CgroupStatsReader cgroups;

  StatsSummaryBuilder(
      KubeletConfig config,
      long nodeMemoryBytes,
      CsiVolumeStatsProvider drivers,
      CgroupStatsReader cgroups) {
    this.cgroups = cgroups;
    this.config = config;
    this.paths = new PodPaths(config.rootDir(), config.logDir());
    this.nodeMemory = nodeMemoryBytes;
    this.drivers = drivers;
  }

  /** Builds a summary of only CPU and memory, for clients that poll frequently. */
  Map<String, Object> cpuAndMemory(NodeStatsSnapshot snapshot) {
    List<Object> pods = new ArrayList<>();
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      pods.add(pod(pod, pod.containers().stream().map(one -> container(pod, one)).toList()));
    }
    return toSummary(node(snapshot), pods);
  }

  /** Builds the full summary. */
  Map<String, Object> full(NodeStatsSnapshot snapshot, CriRuntime runtime) {
    Instant now = snapshot.at();
    Map<String, Object> node = node(snapshot);
    addPressure(node, "/", now);
    node.put("network", network(cgroups.interfaces(ProcessHandle.current().pid()), now));
    FilesystemStats disk = FilesystemStats.of(config.rootDir(), now);
    node.put("fs", disk.totalUsage());
    Map<String, Object> runtimeDisks = new LinkedHashMap<>();
    addDisk(runtimeDisks, "imageFs", runtime.imageFilesystems(), disk);
    FilesystemStats layers =
        addDisk(runtimeDisks, "containerFs", runtime.containerFilesystems(), disk);
    node.put("runtime", runtimeDisks);
    node.put("rlimit", HostStats.processes(now));
    List<Object> pods = new ArrayList<>();
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      VolumeStatsProvider.PodVolumeStats podVolumes =
          volumes.read(paths.pod(pod.pod().getMetadata().getUid()).resolve("volumes"), disk);
      DiskUsage used = podVolumes.total();
      List<Object> containers = new ArrayList<>();
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        Map<String, Object> stats = container(pod, container);
        Path directory = paths.logs(pod.pod().getMetadata()).resolve(container.name());
        DiskUsage logs = DiskUsage.of(directory);
        addPressure(stats, CgroupLayout.container(pod.cgroup(), container.id()), now);
        stats.put("rootfs", layers.usageOf(container.writableLayer()));
        stats.put("logs", disk.usageOf(logs));
        used = used.plus(container.writableLayer()).plus(logs);
        containers.add(stats);
      }
      Map<String, Object> stats = pod(pod, containers);
      addPressure(stats, pod.cgroup(), now);
      stats.put("network", network(pod.interfaces(), now));
      List<Object> mounted = new ArrayList<>(podVolumes.volumes());
      mounted.addAll(drivers.of(pod.pod()));
      stats.put("volume", mounted);
      stats.put("ephemeral-storage", disk.usageOf(used));
      stats.put("process_stats", Map.of("process_count", pod.processes()));
      pods.add(stats);
    }
    return toSummary(node, pods);
  }

  /** Adds the runtime's first file system and returns it, or the node's if it reports none. */
  private static FilesystemStats addDisk(
      Map<String, Object> to, String name, List<FilesystemUsage> reported, FilesystemStats node) {
    FilesystemStats disk = node.orFirstOf(reported);
    if (!reported.isEmpty()) {
      FilesystemUsage first = reported.getFirst();
      to.put(
          name,
          disk.usageOf(
              new DiskUsage(first.getUsedBytes().getValue(), first.getInodesUsed().getValue())));
    }
    return disk;
  }

  private static Map<String, Object> toSummary(Map<String, Object> node, List<Object> pods) {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("node", node);
    summary.put("pods", pods);
    return summary;
  }

  private Map<String, Object> node(NodeStatsSnapshot snapshot) {
    Map<String, Object> node = new LinkedHashMap<>();
    node.put("nodeName", config.nodeName());
    node.put("startTime", HostStats.bootTime().toString());
    snapshot
        .node()
        .ifPresent(usage -> {
          Map<String, Object> memory = memory(usage);
          memory.put("availableBytes", Math.max(0, nodeMemory - usage.workingSetBytes()));
          node.put("cpu", cpu("/", usage));
          node.put("memory", memory);
        });
    addSwap(node, "/", snapshot.at());
    return node;
  }

  private Map<String, Object> pod(NodeStatsSnapshot.PodStats snapshot, List<?> containers) {
    Pod pod = snapshot.pod();
    String started = pod.getStatus() == null ? null : pod.getStatus().getStartTime();
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put(
        "podRef",
        Map.of(
            "name", snapshot.name(),
            "namespace", snapshot.namespace(),
            "uid", pod.getMetadata().getUid()));
    stats.put("startTime", started == null ? pod.getMetadata().getCreationTimestamp() : started);
    stats.put("containers", containers);
    snapshot.usage().ifPresent(usage -> addUsage(stats, snapshot.cgroup(), usage));
    return stats;
  }

  private Map<String, Object> container(
      NodeStatsSnapshot.PodStats pod, NodeStatsSnapshot.ContainerSnapshot snapshot) {
    Map<String, Object> container = new LinkedHashMap<>();
    container.put("name", snapshot.name());
    container.put("startTime", snapshot.startedAt().toString());
    addUsage(container, CgroupLayout.container(pod.cgroup(), snapshot.id()), snapshot.usage());
    return container;
  }

  private void addPressure(Map<String, Object> stats, String cgroup, Instant now) {
    cgroups
        .pressure(cgroup)
        .forEach((resource, stall) -> {
          Map<Object, Object> section =
              new LinkedHashMap<>(
                  stats.get(resource) instanceof Map<?, ?> usage
                      ? usage
                      : Map.of("time", now.toString()));
          section.put("psi", stall);
          stats.put(resource, section);
        });
  }

  private void addUsage(Map<String, Object> to, String cgroup, CpuMemoryUsage usage) {
    to.put("cpu", cpu(cgroup, usage));
    to.put("memory", memory(usage));
    addSwap(to, cgroup, usage.at());
  }

  private void addSwap(Map<String, Object> to, String cgroup, Instant now) {
    cgroups.swap(cgroup).ifPresent(swap -> to.put("swap", swap.toSummary(now)));
  }

  private Map<String, Object> cpu(String id, CpuMemoryUsage usage) {
    Map<String, Object> cpu = new LinkedHashMap<>();
    cpu.put("time", usage.at().toString());
    rates.nanoCores(id, usage).ifPresent(rate -> cpu.put("usageNanoCores", rate));
    cpu.put("usageCoreNanoSeconds", usage.cpuNanos());
    return cpu;
  }

  private static Map<String, Object> memory(CpuMemoryUsage usage) {
    Map<String, Object> memory = new LinkedHashMap<>();
    memory.put("time", usage.at().toString());
    memory.put("usageBytes", usage.memoryBytes());
    memory.put("workingSetBytes", usage.workingSetBytes());
    memory.put("rssBytes", usage.rssBytes());
    memory.put("pageFaults", usage.pageFaults());
    memory.put("majorPageFaults", usage.majorPageFaults());
    return memory;
  }

  /** As in Kubernetes, the first interface's stats are also reported at the top level. */
  private static Map<String, Object> network(List<InterfaceStats> interfaces, Instant now) {
    Map<String, Object> network = new LinkedHashMap<>();
    network.put("time", now.toString());
    if (!interfaces.isEmpty()) {
      network.putAll(of(interfaces.getFirst()));
    }
    network.put("interfaces", interfaces.stream().map(StatsSummaryBuilder::of).toList());
    return network;
  }

  private static Map<String, Object> of(InterfaceStats each) {
    Map<String, Object> counts = new LinkedHashMap<>();
    counts.put("name", each.name());
    counts.put("rxBytes", each.rxBytes());
    counts.put("rxErrors", each.rxErrors());
    counts.put("txBytes", each.txBytes());
    counts.put("txErrors", each.txErrors());
    return counts;
  }
}
