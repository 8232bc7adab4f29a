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
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.pressure.Evictor;
import kontiki.node.kubelet.pressure.PodUse;
import kontiki.node.kubelet.pressure.Signal;
import kontiki.node.kubelet.pressure.Supply;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.SandboxSpec;

/** Provides the node's available resources and the pods' usage for eviction. Not thread-safe. */
public final class PressureFigures implements Evictor.Figures {
  private final KubeletConfig config;
  private final CriRuntime runtime;
  private final PodPaths paths;
  private final long nodeMemory;
  private final InstantSource clock;
  private final Supplier<List<Pod>> pods;
  private final Figures figures;
  private final CgroupFigures cgroups =
      new CgroupFigures(Path.of("/sys/fs/cgroup"), Path.of("/proc"));
  private final VolumeFigures volumes = new VolumeFigures();

  public PressureFigures(
      KubeletConfig config,
      CriRuntime runtime,
      Supplier<List<Pod>> pods,
      long nodeMemoryBytes,
      InstantSource clock) {
    this.config = config;
    this.runtime = runtime;
    this.paths = new PodPaths(config.rootDir(), config.logDir());
    this.nodeMemory = nodeMemoryBytes;
    this.clock = clock;
    this.pods = pods;
    this.figures = new Figures(runtime, pods, pod -> SandboxSpec.cgroupParent(config, pod), clock);
  }

  @Override
  public Map<Signal, Supply> supplies() {
    Instant now = clock.instant();
    Map<Signal, Supply> supplies = new EnumMap<>(Signal.class);
    cgroups
        .usage("/", now)
        .ifPresent(usage ->
            supplies.put(
                Signal.MEMORY,
                new Supply(Math.max(0, nodeMemory - usage.workingSetBytes()), nodeMemory)));
    put(supplies, Signal.NODE_DISK, Signal.NODE_INODES, Disk.of(config.rootDir(), now));
    for (FilesystemUsage images : runtime.imageFilesystems()) {
      Path place = Path.of(images.getFsId().getMountpoint());
      if (Files.exists(place)) {
        put(supplies, Signal.IMAGE_DISK, Signal.IMAGE_INODES, Disk.of(place, now));
      }
    }
    supplies.put(Signal.PROCESSES, processes());
    return supplies;
  }

  /** Some file systems allocate inodes dynamically and report zero inodes. */
  private static void put(Map<Signal, Supply> supplies, Signal bytes, Signal inodes, Disk disk) {
    supplies.put(bytes, new Supply(disk.availableBytes(), disk.capacityBytes()));
    if (disk.inodes() > 0) {
      supplies.put(inodes, new Supply(disk.inodesFree(), disk.inodes()));
    }
  }

  private static Supply processes() {
    long most = Machine.maxProcesses();
    return new Supply(most - Machine.runningProcesses(), most);
  }

  @Override
  public List<PodUse> pods(Predicate<Pod> which) {
    if (pods.get().stream().noneMatch(which)) {
      return List.of();
    }
    Reading reading = figures.read(which);
    Disk disk = Disk.of(config.rootDir(), reading.at());
    List<PodUse> uses = new ArrayList<>();
    for (Reading.OfPod pod : reading.pods()) {
      if (!PodPhase.isOver(pod.pod())) {
        uses.add(use(pod, disk));
      }
    }
    return uses;
  }

  @Override
  public boolean isCounting() {
    return volumes.isCounting();
  }

  private PodUse use(Reading.OfPod reading, Disk disk) {
    Pod pod = reading.pod();
    VolumeFigures.OfPod mounted =
        volumes.read(paths.pod(pod.getMetadata().getUid()).resolve("volumes"), disk);
    Content total = mounted.total();
    List<PodUse.OfContainer> each = new ArrayList<>();
    for (Reading.OfContainer container : reading.containers()) {
      Path logs = paths.logs(pod.getMetadata()).resolve(container.name());
      Content own = container.written().plus(Content.of(logs));
      total = total.plus(own);
      each.add(
          new PodUse.OfContainer(
              container.name(), container.usage().workingSetBytes(), own.bytes()));
    }
    return new PodUse(
        pod,
        reading.usage().map(Usage::workingSetBytes).orElse(0L),
        total.bytes(),
        total.inodes(),
        reading.processes(),
        each,
        mounted.bytes());
  }
}
