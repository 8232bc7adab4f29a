package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.move.LinuxMoveHost;
import kontiki.node.kubelet.move.VolumeMoveAgent;
import kontiki.node.kubelet.pod.ImageGarbageCollector;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.node.kubelet.server.DiskHandler;
import kontiki.node.kubelet.server.VolumeMoveHandler;
import kontiki.node.kubelet.settings.ConfigFields;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.task.PeriodicTasks;
import kontiki.node.kubelet.usage.DiskUsageReporter;
import kontiki.node.kubelet.usage.FreeSpacePublisher;
import kontiki.node.kubelet.usage.VolumeUsageTracker;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.NodeVolumeRecycler;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.node.kubelet.volume.VolumeMigration;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.objects.volume.DiskPart;
import kontiki.pki.transport.TlsIdentity;

/** Owns the volumes on the node's own disk: their directories, moves, usage and kept data. */
final class NodeStorage {
  final NodeDiskDriver disks;
  final DeletedVolumeStore deletedVolumes;
  final VolumeUsageTracker usage;

  /** Why volumes could not be moved to their current directory. */
  final List<String> problems;

  private final KubeletConfig config;
  private final Mounter mounts;
  private final ApiClient client;
  private final CriRuntime runtime;
  private final InstantSource clock;
  private final VolumeDiskReporter volumeDisk;
  private final VolumeMoveAgent moves;

  /** The part of {@code Kubelet.Dependencies} that the volumes need. */
  record Dependencies(
      Mounter mounts,
      ApiClient client,
      CriRuntime runtime,
      TlsIdentity clientIdentity,
      TlsIdentity identity,
      InstantSource clock) {}

  NodeStorage(KubeletConfig config, PodPaths paths, Dependencies deps) throws IOException {
    this.config = config;
    mounts = deps.mounts();
    client = deps.client();
    runtime = deps.runtime();
    clock = deps.clock();
    problems = new VolumeMigration(new VolumeLocation(config.rootDir()), mounts).run();
    Path directory = paths.disks();
    Duration maxDeletedAge = config.settings().pods().deletedVolumeMaxAge();
    usage = new VolumeUsageTracker(directory, config.rootDir(), client, clock);
    disks = NodeDiskDriver.open(directory, mounts, usage);
    deletedVolumes = DeletedVolumeStore.open(directory, maxDeletedAge, clock);
    volumeDisk =
        new VolumeDiskReporter(
            directory,
            config.rootDir(),
            () -> ImageGarbageCollector.filesystems(runtime),
            config.settings().resources().pressure().thresholds(),
            maxDeletedAge);
    moves =
        new VolumeMoveAgent(
            config.nodeName(),
            new VolumeMoveAgent.Storage(directory, disks, deletedVolumes),
            client,
            new LinuxMoveHost(config.rootDir(), deps.clientIdentity(), deps.identity(), volumeDisk),
            clock);
  }

  /** Returns the handler of the kubelet's routes for these volumes. */
  DiskHandler handler(Path logArchive) {
    ConfigFields fields = config.settings().fields();
    List<Path> logs = new ArrayList<>(List.of(config.logDir(), logArchive));
    logs.addAll(paths(fields.texts("--other-log-dirs")));
    Map<DiskPart, List<Path>> measured =
        Map.of(DiskPart.LOGS, logs, DiskPart.DATASTORE, paths(fields.texts("--datastore-dirs")));
    return new DiskHandler(
        disks,
        deletedVolumes,
        new NodeVolumeRecycler(config.rootDir(), mounts),
        new DiskUsageReporter(usage, volumeDisk, runtime, measured),
        new VolumeMoveHandler(moves, clock));
  }

  private static List<Path> paths(List<String> names) {
    return names.stream().map(Path::of).toList();
  }

  void start(PeriodicTasks tasks, Supplier<Optional<Node>> node) {
    tasks.repeat("deleted-volumes", () -> deletedVolumes.sync(config.rootDir()));
    tasks.repeat("volume-usage", usage::sync);
    tasks.repeat("volume-free-space", new FreeSpacePublisher(client, node, volumeDisk)::sync);
    tasks.repeat(
        "volume-moves",
        () -> {
          moves.sweep();
          moves.awaitSweep();
          return Duration.ZERO;
        });
  }
}
