package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerStats;
import kontiki.node.cri.pb.ContainerStatsFilter;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.settings.KubeletConfig;

/**
 * Collects node and pod stats from cgroups, and container stats from the container runtime. Nothing
 * is cached. Thread-safe; blocks on calls to the runtime.
 */
final class StatsProvider {
  private final CriRuntime runtime;
  private final Supplier<List<Pod>> pods;
  private final KubeletConfig config;
  private final InstantSource clock;
  private final CgroupStatsReader cgroups =
      new CgroupStatsReader(Path.of("/sys/fs/cgroup"), Path.of("/proc"));

  StatsProvider(
      CriRuntime runtime, Supplier<List<Pod>> pods, KubeletConfig config, InstantSource clock) {
    this.runtime = runtime;
    this.pods = pods;
    this.config = config;
    this.clock = clock;
  }

  CgroupStatsReader cgroups() {
    return cgroups;
  }

  /** Returns the usage of the node, without calling the runtime. */
  Optional<CpuMemoryUsage> nodeUsage() {
    return cgroups.usage("/", clock.instant());
  }

  /** Returns the usage of a pod, without calling the runtime. */
  Optional<CpuMemoryUsage> podUsage(Pod pod) {
    return cgroups.usage(CgroupLayout.of(config).pod(pod), clock.instant());
  }

  NodeStatsSnapshot read() {
    return read(pod -> true);
  }

  /** Skips the process and network stats, which take most of the time. */
  NodeStatsSnapshot readCpuAndMemory() {
    return read(pod -> true, cgroup -> List.of());
  }

  /** Reads the stats of the pods that match the filter. */
  NodeStatsSnapshot read(Predicate<Pod> filter) {
    return read(filter, cgroups::processes);
  }

  private NodeStatsSnapshot read(Predicate<Pod> filter, Function<String, List<Long>> processesOf) {
    Map<String, List<NodeStatsSnapshot.ContainerSnapshot>> containers = containers();
    Instant now = clock.instant();
    List<NodeStatsSnapshot.PodStats> podStats = new ArrayList<>();
    for (Pod pod : pods.get().stream().filter(filter).toList()) {
      String cgroup = CgroupLayout.of(config).pod(pod);
      List<Long> processes = processesOf.apply(cgroup);
      podStats.add(
          new NodeStatsSnapshot.PodStats(
              pod,
              cgroup,
              cgroups.usage(cgroup, now),
              processes.size(),
              processes.isEmpty() ? List.of() : cgroups.interfaces(processes.getFirst()),
              containers.getOrDefault(pod.getMetadata().getUid(), List.of())));
    }
    return new NodeStatsSnapshot(now, cgroups.usage("/", now), podStats);
  }

  /** Returns the stats of running containers, by pod UID. */
  private Map<String, List<NodeStatsSnapshot.ContainerSnapshot>> containers() {
    Map<String, ContainerStats> stats = new LinkedHashMap<>();
    runtime
        .listContainerStats(ContainerStatsFilter.getDefaultInstance())
        .forEach(each -> stats.put(each.getAttributes().getId(), each));
    Map<String, List<NodeStatsSnapshot.ContainerSnapshot>> byPod = new LinkedHashMap<>();
    for (Container container : runtime.listContainers(RuntimeStateReader.RUNNING_CONTAINERS)) {
      ContainerStats containerStats = stats.get(container.getId());
      if (containerStats != null) {
        byPod
            .computeIfAbsent(
                container.getLabelsMap().getOrDefault(CriLabels.POD_UID, ""),
                uid -> new ArrayList<>())
            .add(
                new NodeStatsSnapshot.ContainerSnapshot(
                    container.getMetadata().getName(),
                    container.getId(),
                    container.getImage().getUserSpecifiedImage().isEmpty()
                        ? container.getImage().getImage()
                        : container.getImage().getUserSpecifiedImage(),
                    Instant.EPOCH.plusNanos(container.getCreatedAt()),
                    usage(containerStats),
                    new DiskUsage(
                        containerStats.getWritableLayer().getUsedBytes().getValue(),
                        containerStats.getWritableLayer().getInodesUsed().getValue())));
      }
    }
    return byPod;
  }

  private static CpuMemoryUsage usage(ContainerStats stats) {
    return new CpuMemoryUsage(
        Instant.EPOCH.plusNanos(stats.getCpu().getTimestamp()),
        stats.getCpu().getUsageCoreNanoSeconds().getValue(),
        stats.getMemory().getUsageBytes().getValue(),
        stats.getMemory().getWorkingSetBytes().getValue(),
        stats.getMemory().getRssBytes().getValue(),
        stats.getMemory().getPageFaults().getValue(),
        stats.getMemory().getMajorPageFaults().getValue());
  }
}
