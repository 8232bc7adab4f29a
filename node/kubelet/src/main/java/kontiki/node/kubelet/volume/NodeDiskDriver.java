package kontiki.node.kubelet.volume;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.files.DurableFiles;
import kontiki.node.csi.CsiException;
import kontiki.node.csi.CsiNodeService;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodeGetInfoResponse;
import kontiki.node.csi.pb.NodeGetVolumeStatsRequest;
import kontiki.node.csi.pb.NodeGetVolumeStatsResponse;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;
import kontiki.node.csi.pb.VolumeUsage;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The built-in CSI node service for volumes on the node's local disk, with one directory per
 * volume. A volume has a temporary name while it is created or deleted, so that a partial volume is
 * never mounted. Leftovers are deleted at the next start at the latest.
 */
public final class NodeDiskDriver implements CsiNodeService {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDiskDriver.class);
  private static final String DELETING_PREFIX = ".gone-";
  private static final String CREATING_PREFIX = ".new-";

  /** Writable by any container user. */
  private static final String DEFAULT_MODE = "0777";

  private final Path root;
  private final Mounter mounts;
  private final Usage usage;
  private final BackgroundVolumeTasks copies = new BackgroundVolumeTasks();
  private final VolumeCloner cloner = new VolumeCloner(DirectoryCopier::copyContents);

  /** Knows how much the volumes hold, where no project quota does. */
  public interface Usage {
    /** Returns the space of a volume as if its requested size were a limit, or empty if unknown. */
    Optional<FilesystemSpace> spaceOf(String handle) throws IOException;

    /** Throws if a pod that writes to the volume would take the space that others need. */
    default void requireRoomToRun(String handle) throws IOException {}
  }

  private NodeDiskDriver(Path root, Mounter mounts, Usage usage) {
    this.usage = usage;
    this.root = root;
    this.mounts = mounts;
  }

  /** Opens the volumes under a directory. Deletes leftovers, and logs any that it cannot. */
  public static NodeDiskDriver open(Path root, Mounter mounts, Usage usage) throws IOException {
    String leftovers = "{" + DELETING_PREFIX + "pvc-," + CREATING_PREFIX + "}*";
    for (Path each : DirectoryListing.of(root, leftovers)) {
      try {
        TreeDeleter.delete(each);
      } catch (IOException failure) {
        LOG.warn("path={} event=leftover-not-deleted error={}", each, failure.toString());
      }
    }
    return new NodeDiskDriver(root, mounts, usage);
  }

  /** Returns a volume's directory, creating it on first use. */
  public Path ensureDirectory(String handle, Map<String, String> attributes) throws IOException {
    String mode = attributes.getOrDefault(NodeDisk.MODE, DEFAULT_MODE);
    if (!NodeDisk.isMode(mode)) {
      throw new IOException("the volume's mode \"" + mode + "\" is not an octal mode such as 0770");
    }
    return create(
        handle,
        staging -> {
          Files.createDirectory(staging);
          ProjectQuotas.assignProject(staging, handle);
          FileModeAndGroup.mode(staging, Integer.parseInt(mode, 8));
        });
  }

  private interface VolumeInitializer {
    void create(Path staging) throws IOException;
  }

  /** Creates a missing volume in a private directory, and renames it into place when complete. */
  private Path create(String handle, VolumeInitializer initializer) throws IOException {
    Path directory = root.resolve(requireValidHandle(handle));
    if (Files.notExists(directory)) {
      if (MoveDirectory.isTaken(directory)) {
        throw new IOException("the volume " + handle + " is moving or has moved to another node");
      }
      Path hidden = Files.createTempDirectory(Files.createDirectories(root), CREATING_PREFIX);
      try {
        initializer.create(hidden.resolve(handle));
        Files.move(hidden.resolve(handle), directory, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        TreeDeleter.delete(hidden);
      }
    }
    DurableFiles.sync(root);
    return directory;
  }

  /**
   * Clones a volume in the background. An existing target volume is left unchanged.
   *
   * @return whether the clone is complete and synced to disk; if not, the caller retries
   * @throws IOException if the copy failed or the source changed; nothing is left behind
   */
  public boolean copy(String source, String handle) throws IOException, InterruptedException {
    Path from = root.resolve(requireValidHandle(source));
    VolumeInitializer copy =
        staging -> {
          requireSource(from);
          Files.copy(from, staging, StandardCopyOption.COPY_ATTRIBUTES);
          ProjectQuotas.assignProject(staging, handle);
          cloner.copy(from, staging, handle);
          // Detects a concurrent deletion, which renames the source before it removes any file.
          requireSource(from);
        };
    return copies.startOrPoll(requireValidHandle(handle), () -> create(handle, copy));
  }

  private static void requireSource(Path source) throws IOException {
    if (!Files.isDirectory(source)) {
      throw new IOException(
          source.getFileName()
              + " is not on this node's disk: it was deleted, or no pod has used it yet");
    }
  }

  @Override
  public NodeGetInfoResponse info() {
    return NodeGetInfoResponse.getDefaultInstance();
  }

  @Override
  public Set<Type> capabilities() {
    return Set.of(Type.GET_VOLUME_STATS, Type.EXPAND_VOLUME);
  }

  @Override
  public void stage(NodeStageVolumeRequest request) throws CsiException {
    throw unsupported("stage");
  }

  @Override
  public void unstage(NodeUnstageVolumeRequest request) throws CsiException {
    throw unsupported("unstage");
  }

  @Override
  public void expand(NodeExpandVolumeRequest request) throws CsiException {
    String handle = requireValidHandle(request.getVolumeId());
    long bytes = request.getCapacityRange().getRequiredBytes();
    runOrThrow(() -> setLimit(handle, bytes));
  }

  /** At most one of the two handles matches the directory's project. */
  private void setLimit(String handle, long bytes) throws IOException {
    Path directory = root.resolve(handle);
    for (String each :
        Set.copyOf(List.of(handle, ProjectQuotas.projectHandle(directory, handle)))) {
      ProjectQuotas.setLimit(directory, each, bytes);
    }
  }

  private static CsiException unsupported(String operation) {
    return new CsiException(
        Status.Code.UNIMPLEMENTED, "a directory volume does not support " + operation);
  }

  @Override
  public void publish(NodePublishVolumeRequest request) throws CsiException {
    Path target = Path.of(request.getTargetPath());
    runOrThrow(() -> {
      if (!mounts.isMounted(target)) {
        usage.requireRoomToRun(request.getVolumeId());
        Files.createDirectories(target);
        mounts.bind(ensureDirectory(request.getVolumeId(), request.getVolumeContextMap()), target);
      }
    });
  }

  @Override
  public void unpublish(NodeUnpublishVolumeRequest request) throws CsiException {
    runOrThrow(() -> mounts.unmountBelow(Path.of(request.getTargetPath())));
  }

  /** For a volume that is not measured, the kernel reports its quota, or else the whole disk. */
  @Override
  public NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) throws CsiException {
    var response = NodeGetVolumeStatsResponse.newBuilder();
    runOrThrow(() -> {
      FilesystemSpace disk =
          usage
              .spaceOf(request.getVolumeId())
              .orElse(FilesystemSpace.of(Path.of(request.getVolumePath())));
      response.addUsage(
          VolumeUsage.newBuilder()
              .setUnit(VolumeUsage.Unit.BYTES)
              .setTotal(disk.capacityBytes())
              .setAvailable(disk.availableBytes())
              .setUsed(disk.capacityBytes() - disk.freeBytes()));
      response.addUsage(
          VolumeUsage.newBuilder()
              .setUnit(VolumeUsage.Unit.INODES)
              .setTotal(disk.inodes())
              .setAvailable(disk.inodesFree())
              .setUsed(disk.inodes() - disk.inodesFree()));
    });
    return response.build();
  }

  private static void runOrThrow(IoAction action) throws CsiException {
    try {
      action.run();
    } catch (IOException failed) {
      // Users read the message in an event. That of a subclass is often only a path.
      boolean isSentence = failed.getClass() == IOException.class;
      throw new CsiException(
          Status.Code.INTERNAL,
          isSentence ? String.valueOf(failed.getMessage()) : failed.toString());
    }
  }

  /** Deletes a volume and its content. Succeeds if the volume does not exist. */
  public void delete(String handle) throws IOException {
    Path directory = root.resolve(requireValidHandle(handle));
    copies.cancel(handle);
    cloner.forget(handle);
    Path deleting = root.resolve(DELETING_PREFIX + handle);
    // An earlier request may have failed halfway.
    TreeDeleter.delete(deleting);
    if (Files.exists(directory)) {
      setLimit(handle, 0);
      Files.move(directory, deleting, StandardCopyOption.ATOMIC_MOVE);
      TreeDeleter.delete(deleting);
    }
    Files.deleteIfExists(ProjectQuotas.projectFile(directory));
    Files.deleteIfExists(missingMarker(directory));
  }

  /** Returns the file that keeps pods from getting an empty directory after a failed restore. */
  public static Path missingMarker(Path volume) {
    return volume.resolveSibling(".missing-" + volume.getFileName());
  }

  static String requireValidHandle(String handle) {
    if (!NodeDisk.isHandle(handle)) {
      throw new IllegalArgumentException("invalid volume handle \"" + handle + "\"");
    }
    return handle;
  }
}
