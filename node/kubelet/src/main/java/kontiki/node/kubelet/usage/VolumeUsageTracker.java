package kontiki.node.kubelet.usage;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.base.text.Units;
import kontiki.node.kubelet.csi.NodeDiskUse;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares what the volumes on the node's disk hold with what they request. A project quota gives a
 * volume's usage for free. Other volumes, and the data that the node keeps, are measured in the
 * background. Thread-safe.
 */
public final class VolumeUsageTracker implements NodeDiskDriver.Usage {
  /** A disk that has only volumes is nearly full with less than the smaller of these two free. */
  private static final int NEARLY_FULL_PERCENT = 5;

  private static final long NEARLY_FULL_BYTES = 5L << 30;
  private static final Logger LOG = LoggerFactory.getLogger(VolumeUsageTracker.class);

  private final Path disks;
  private final Path rootDir;
  private final Resource<PersistentVolume> volumes;
  private final InstantSource clock;
  private final DirectoryMeter meter;

  /** The capacity of each volume by its handle, which outlasts its pods. 0 without a PV. */
  private final Map<String, Long> requested = new ConcurrentHashMap<>();

  /**
   * What a volume holds.
   *
   * @param isLimited whether a project quota enforces its size
   */
  record Reading(String handle, DiskUsage usage, Instant time, boolean isLimited) {}

  /**
   * A volume that holds more than it requests.
   *
   * @param podUids the pods that have it mounted
   */
  public record Overgrown(String handle, long usedBytes, long requestedBytes, Set<String> podUids) {
    public long excessBytes() {
      return usedBytes - requestedBytes;
    }

    public String describe() {
      return "volume %s holds %s, but requests only %s"
          .formatted(handle, Units.formatSize(usedBytes), Units.formatSize(requestedBytes));
    }
  }

  /**
   * @param disks the directory of the volumes
   * @param rootDir the kubelet's directory
   */
  public VolumeUsageTracker(Path disks, Path rootDir, ApiClient client, InstantSource clock) {
    this.disks = disks;
    this.rootDir = rootDir;
    this.volumes = client.resource(PersistentVolume.class);
    this.clock = clock;
    this.meter = new DirectoryMeter(clock);
  }

  /** Measures what is due, and then waits until there may be more. One thread calls this. */
  public Duration sync() throws InterruptedException {
    try {
      measureDue();
    } catch (IOException | ApiException failure) {
      LOG.warn("event=volumes-not-measured error={}", failure.toString());
    }
    meter.awaitWork();
    return Duration.ZERO;
  }

  void measureDue() throws IOException {
    List<String> handles = handles();
    Set<String> mounted = readUses().keySet();
    Map<Path, Boolean> inUse = new HashMap<>();
    for (String handle : handles) {
      if (quota(handle).isEmpty()) {
        inUse.put(disks.resolve(handle), mounted.contains(handle));
      }
    }
    keptDirectories().forEach(directory -> inUse.put(directory, false));
    MoveDirectory.list(disks).forEach(directory -> inUse.put(directory.path(), true));
    meter.measureDue(inUse);
    requested.keySet().retainAll(handles);
    for (String handle : handles) {
      if (!requested.containsKey(handle)) {
        readCapacity(handle);
      }
    }
  }

  private List<String> handles() throws IOException {
    return DirectoryListing.of(disks, "pvc-*").stream()
        .map(path -> String.valueOf(path.getFileName()))
        .filter(NodeDisk::isHandle)
        .toList();
  }

  private List<Path> keptDirectories() throws IOException {
    List<Path> kept = new ArrayList<>(DirectoryListing.of(disks, ".replaced-*"));
    kept.addAll(DirectoryListing.of(disks.resolve(DeletedVolumeStore.DIRECTORY)));
    return kept;
  }

  /** Returns the UIDs of the pods that use each volume, and notes the volumes' capacities. */
  private Map<String, Set<String>> readUses() throws IOException {
    Map<String, Set<String>> pods = new HashMap<>();
    for (NodeDiskUse use : NodeDiskUse.list(rootDir)) {
      pods.computeIfAbsent(use.handle(), _ -> new HashSet<>()).add(use.podUid());
      if (use.requestedBytes() > 0) {
        // A capacity never shrinks, and the pods of a volume learn of a new one at different times.
        requested.merge(use.handle(), use.requestedBytes(), Math::max);
      }
    }
    return pods;
  }

  private void readCapacity(String handle) {
    long bytes =
        volumes.find(handle).map(pv -> Claims.storage(pv.getSpec().getCapacity())).orElse(0L);
    requested.merge(handle, bytes, Math::max);
  }

  /** Returns the space of a volume's project, if that has a limit. */
  private Optional<FilesystemSpace> quota(String handle) throws IOException {
    if (Files.notExists(disks.resolve(handle))) {
      return Optional.empty();
    }
    long whole = FilesystemSpace.of(disks).capacityBytes();
    return Optional.of(FilesystemSpace.of(disks.resolve(handle)))
        .filter(space -> space.capacityBytes() < whole);
  }

  private Optional<Reading> read(String handle) throws IOException {
    Optional<FilesystemSpace> quota = quota(handle);
    if (quota.isPresent()) {
      FilesystemSpace space = quota.get();
      var usage =
          new DiskUsage(
              space.capacityBytes() - space.freeBytes(), space.inodes() - space.inodesFree());
      return Optional.of(new Reading(handle, usage, clock.instant(), true));
    }
    return meter
        .read(disks.resolve(handle))
        .map(found -> new Reading(handle, found.usage(), found.time(), false));
  }

  /** Returns the volumes that have been measured. */
  List<Reading> readAll() throws IOException {
    List<Reading> readings = new ArrayList<>();
    for (String handle : handles()) {
      read(handle).ifPresent(readings::add);
    }
    return readings;
  }

  /** Returns the size of the deleted and replaced data, and of the copies that moves make. */
  long keptBytes() throws IOException {
    List<Path> directories = keptDirectories();
    MoveDirectory.list(disks).forEach(directory -> directories.add(directory.path()));
    long bytes = 0;
    for (Path directory : directories) {
      bytes += meter.read(directory).map(found -> found.usage().bytes()).orElse(0L);
    }
    return bytes;
  }

  @Override
  public Optional<FilesystemSpace> spaceOf(String handle) throws IOException {
    if (requested.getOrDefault(handle, 0L) == 0) {
      var _ = readUses();
    }
    long capacity = requested.getOrDefault(handle, 0L);
    FilesystemSpace disk = FilesystemSpace.of(disks);
    return read(handle)
        .filter(reading -> !reading.isLimited() && capacity > 0)
        .map(Reading::usage)
        .map(used ->
            new FilesystemSpace(
                disk.id(),
                capacity,
                capacity - used.bytes(),
                Math.clamp(capacity - used.bytes(), 0, disk.availableBytes()),
                used.inodes() + disk.inodesFree(),
                disk.inodesFree()));
  }

  /**
   * Returns the volumes that hold more than they request, if they are on the file system of a path.
   * Has the mounted volumes measured again, which {@link #isRefreshing} shows.
   */
  public List<Overgrown> overgrownOn(Path filesystem) throws IOException {
    if (Files.notExists(disks) || !DeletedVolumeStore.isOnSameFilesystem(disks, filesystem)) {
      return List.of();
    }
    Map<String, Set<String>> pods = readUses();
    List<Overgrown> found = new ArrayList<>();
    for (String handle : handles()) {
      if (pods.containsKey(handle) && quota(handle).isEmpty()) {
        meter.refresh(disks.resolve(handle));
      }
      long capacity = requested.getOrDefault(handle, 0L);
      long used = read(handle).map(reading -> reading.usage().bytes()).orElse(0L);
      if (capacity > 0 && used > capacity) {
        found.add(new Overgrown(handle, used, capacity, pods.getOrDefault(handle, Set.of())));
      }
    }
    return found;
  }

  public boolean isRefreshing() {
    return meter.isRefreshing();
  }

  /**
   * Returns the overgrown volumes, if they share a nearly full disk with other volumes and with
   * nothing that an eviction signal covers.
   */
  public List<Overgrown> endangeringOthers() throws IOException {
    if (Files.notExists(disks) || DeletedVolumeStore.isOnSameFilesystem(disks, rootDir)) {
      return List.of();
    }
    FilesystemSpace disk = FilesystemSpace.of(disks);
    long least = Math.min(NEARLY_FULL_BYTES, disk.capacityBytes() / 100 * NEARLY_FULL_PERCENT);
    return disk.availableBytes() < least && handles().size() > 1 ? overgrownOn(disks) : List.of();
  }

  @Override
  public void requireRoomToRun(String handle) throws IOException {
    if (findEndangering(handle).isPresent()) {
      readCapacity(handle);
      Optional<Overgrown> volume = findEndangering(handle);
      if (volume.isPresent()) {
        throw new IOException(
            "the disk of the node's volumes is nearly full, and %s: free some space, move a volume, or raise the PVC's request"
                .formatted(volume.get().describe()));
      }
    }
  }

  private Optional<Overgrown> findEndangering(String handle) throws IOException {
    return endangeringOthers().stream().filter(each -> each.handle().equals(handle)).findFirst();
  }
}
