package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.eviction.DiskContent;
import kontiki.node.kubelet.eviction.EvictionManager;
import kontiki.node.kubelet.eviction.PodUsage;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.client.Pods;

/** Provides the node's available resources and the pods' usage for eviction. Not thread-safe. */
public final class EvictionStatsProvider implements EvictionManager.StatsSource {
  private final KubeletConfig config;
  private final CriRuntime runtime;
  private final PodPaths paths;
  private final MachineInfo machine;
  private final InstantSource clock;
  private final Supplier<List<Pod>> pods;
  private final StatsProvider stats;
  private final VolumeStatsProvider volumes = new VolumeStatsProvider();

  public EvictionStatsProvider(
      KubeletConfig config,
      CriRuntime runtime,
      Supplier<List<Pod>> pods,
      MachineInfo machine,
      InstantSource clock) {
    this.config = config;
    this.runtime = runtime;
    this.paths = new PodPaths(config.rootDir(), config.logDir());
    this.machine = machine;
    this.clock = clock;
    this.pods = pods;
    this.stats = new StatsProvider(runtime, pods, config, clock);
  }

  @Override
  public Map<EvictionSignal, SignalObservation> observations() {
    Instant now = clock.instant();
    Map<EvictionSignal, SignalObservation> observations = new EnumMap<>(EvictionSignal.class);
    memory("/", machine.memoryBytes(), machine.hugePageBytes())
        .ifPresent(one -> observations.put(EvictionSignal.MEMORY, one));
    Long podsLimit = machine.podLimits().memoryBytes();
    if (config.settings().cgroups().enforceAllocatable() && podsLimit != null) {
      memory(CgroupLayout.of(config).allPods(), podsLimit, 0)
          .ifPresent(one -> observations.put(EvictionSignal.ALLOCATABLE_MEMORY, one));
    }
    put(
        observations,
        EvictionSignal.NODE_DISK,
        EvictionSignal.NODE_INODES,
        FilesystemStats.of(config.rootDir(), now));
    for (FilesystemUsage images : runtime.imageFilesystems()) {
      Path mountPoint = Path.of(images.getFsId().getMountpoint());
      if (Files.exists(mountPoint)) {
        put(
            observations,
            EvictionSignal.IMAGE_DISK,
            EvictionSignal.IMAGE_INODES,
            FilesystemStats.of(mountPoint, now));
      }
    }
    observations.put(EvictionSignal.PROCESSES, processes());
    return observations;
  }

  private Optional<SignalObservation> memory(String cgroup, long capacity, long reserved) {
    return stats
        .cgroups()
        .usage(cgroup, clock.instant())
        .map(usage ->
            new SignalObservation(
                Math.max(0, capacity - reserved - usage.workingSetBytes()), capacity));
  }

  /** Some file systems allocate inodes dynamically and report zero inodes. */
  private static void put(
      Map<EvictionSignal, SignalObservation> observations,
      EvictionSignal bytes,
      EvictionSignal inodes,
      FilesystemStats disk) {
    observations.put(bytes, new SignalObservation(disk.availableBytes(), disk.capacityBytes()));
    if (disk.inodes() > 0) {
      observations.put(inodes, new SignalObservation(disk.inodesFree(), disk.inodes()));
    }
  }

  private static SignalObservation processes() {
    long max = HostStats.maxProcesses();
    return new SignalObservation(max - HostStats.runningProcesses(), max);
  }

  @Override
  public Set<DiskContent> contentOf(EvictionSignal signal) {
    FilesystemStats node = FilesystemStats.of(config.rootDir(), clock.instant());
    FilesystemStats images = node.orFirstOf(runtime.imageFilesystems());
    Map<DiskContent, FilesystemStats> disks = new EnumMap<>(DiskContent.class);
    disks.put(DiskContent.LOGS_AND_VOLUMES, node);
    disks.put(DiskContent.WRITABLE_LAYERS, node.orFirstOf(runtime.containerFilesystems()));
    disks.put(DiskContent.IMAGES, images);
    disks.values().removeIf(disk -> !disk.sharesSpaceWith(signal.isOfImageDisk() ? images : node));
    return disks.keySet();
  }

  @Override
  public List<PodUsage> pods(Predicate<Pod> filter, Set<DiskContent> counted) {
    if (pods.get().stream().noneMatch(filter)) {
      return List.of();
    }
    NodeStatsSnapshot reading = stats.read(filter);
    FilesystemStats disk = FilesystemStats.of(config.rootDir(), reading.at());
    return reading.pods().stream()
        .filter(pod -> !Pods.isFinished(pod.pod()))
        .map(pod -> podUsage(pod, disk, counted))
        .toList();
  }

  @Override
  public boolean isCounting() {
    return volumes.isCounting();
  }

  private PodUsage podUsage(
      NodeStatsSnapshot.PodStats reading, FilesystemStats disk, Set<DiskContent> counted) {
    Pod pod = reading.pod();
    VolumeStatsProvider.PodVolumeStats mounted =
        volumes.read(paths.pod(pod.getMetadata().getUid()).resolve("volumes"), disk);
    DiskUsage files = mounted.total();
    DiskUsage layers = DiskUsage.NONE;
    List<PodUsage.ContainerUsage> containers = new ArrayList<>();
    for (NodeStatsSnapshot.ContainerSnapshot container : reading.containers()) {
      DiskUsage logs = DiskUsage.of(paths.logs(pod.getMetadata()).resolve(container.name()));
      DiskUsage containerUsage = container.writableLayer().plus(logs);
      files = files.plus(logs);
      layers = layers.plus(container.writableLayer());
      containers.add(
          new PodUsage.ContainerUsage(
              container.name(), container.usage().workingSetBytes(), containerUsage.bytes()));
    }
    DiskUsage total =
        (counted.contains(DiskContent.LOGS_AND_VOLUMES) ? files : DiskUsage.NONE)
            .plus(counted.contains(DiskContent.WRITABLE_LAYERS) ? layers : DiskUsage.NONE);
    return new PodUsage(
        pod,
        reading.usage().map(CpuMemoryUsage::workingSetBytes).orElse(0L),
        total.bytes(),
        total.inodes(),
        reading.processes(),
        containers,
        mounted.bytes());
  }
}
