package kontiki.node.kubelet.volume;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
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
import kontiki.node.kubelet.files.TreeDeletion;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The built-in CSI node service for volumes on the node's local disk, with one directory per
 * volume. A volume has a temporary name while it is created or deleted, so that a partial volume is
 * never mounted. Leftovers are deleted at the next start at the latest.
 */
public final class NodeDisks implements CsiNodeService {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDisks.class);
  private static final String GONE = ".gone-";
  private static final String NEW = ".new-";

  /** Writable by any container user. */
  private static final String EVERYBODY = "0777";

  private final Path root;
  private final Mounts mounts;
  private final Copies copies = new Copies();

  private NodeDisks(Path root, Mounts mounts) {
    this.root = root;
    this.mounts = mounts;
  }

  /**
   * Opens the volumes under a directory. Deletes leftovers, and logs those that cannot be deleted.
   */
  public static NodeDisks open(Path root, Mounts mounts) throws IOException {
    if (Files.isDirectory(root)) {
      try (DirectoryStream<Path> left =
          Files.newDirectoryStream(root, "{" + GONE + "," + NEW + "}*")) {
        for (Path each : left) {
          try {
            TreeDeletion.delete(each);
          } catch (IOException stuck) {
            LOG.warn("path={} event=leftover-not-deleted error={}", each, stuck.toString());
          }
        }
      }
    }
    return new NodeDisks(root, mounts);
  }

  /** Returns a volume's directory, creating it on first use. */
  private Path place(String handle, String mode) throws IOException {
    if (!NodeDisk.isMode(mode)) {
      throw new IOException("the volume's mode \"" + mode + "\" is not an octal mode such as 0770");
    }
    return make(
        handle,
        fresh -> {
          Files.createDirectory(fresh);
          ProjectQuotas.begin(fresh, handle);
          Ownership.mode(fresh, Integer.parseInt(mode, 8));
        });
  }

  private interface Maker {
    void make(Path fresh) throws IOException;
  }

  /**
   * Creates a missing volume in a private directory, and renames it into place when it is complete.
   */
  private Path make(String handle, Maker maker) throws IOException {
    Path place = root.resolve(checked(handle));
    if (Files.notExists(place)) {
      Path hidden = Files.createTempDirectory(Files.createDirectories(root), NEW);
      try {
        maker.make(hidden.resolve(handle));
        Files.move(hidden.resolve(handle), place, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        TreeDeletion.delete(hidden);
      }
    }
    TreeCopy.sync(root);
    return place;
  }

  /**
   * Clones a volume in the background. An existing target volume is left unchanged.
   *
   * @return whether the clone is complete and synced to disk; if not, the caller retries
   * @throws IOException if the copy failed, in which case nothing is left behind
   */
  public boolean copy(String source, String handle) throws IOException, InterruptedException {
    Path from = root.resolve(checked(source));
    Maker copy =
        fresh -> {
          requireSource(from);
          Files.copy(from, fresh, StandardCopyOption.COPY_ATTRIBUTES);
          ProjectQuotas.begin(fresh, handle);
          TreeCopy.fill(from, fresh);
          // Detects a concurrent deletion, which renames the source before it removes any file.
          requireSource(from);
        };
    return copies.advance(checked(handle), () -> make(handle, copy));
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
    throw unable("stage");
  }

  @Override
  public void unstage(NodeUnstageVolumeRequest request) throws CsiException {
    throw unable("unstage");
  }

  @Override
  public void expand(NodeExpandVolumeRequest request) throws CsiException {
    String handle = checked(request.getVolumeId());
    long bytes = request.getCapacityRange().getRequiredBytes();
    done(() -> ProjectQuotas.limit(root.resolve(handle), handle, bytes));
  }

  private static CsiException unable(String what) {
    return new CsiException(
        Status.Code.UNIMPLEMENTED, "a directory volume does not support " + what);
  }

  @Override
  public void publish(NodePublishVolumeRequest request) throws CsiException {
    Path target = Path.of(request.getTargetPath());
    done(() -> {
      if (!mounts.isMounted(target)) {
        Files.createDirectories(target);
        String mode = request.getVolumeContextOrDefault(NodeDisk.MODE, EVERYBODY);
        mounts.bind(place(request.getVolumeId(), mode), target);
      }
    });
  }

  @Override
  public void unpublish(NodeUnpublishVolumeRequest request) throws CsiException {
    done(() -> mounts.unmountBelow(Path.of(request.getTargetPath())));
  }

  /**
   * The kernel reports the space within the directory's quota if it has one, otherwise that of the
   * whole disk.
   */
  @Override
  public NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) throws CsiException {
    var answer = NodeGetVolumeStatsResponse.newBuilder();
    done(() -> {
      FileStore disk = Files.getFileStore(Path.of(request.getVolumePath()));
      answer.addUsage(
          VolumeUsage.newBuilder()
              .setUnit(VolumeUsage.Unit.BYTES)
              .setTotal(disk.getTotalSpace())
              .setAvailable(disk.getUsableSpace())
              .setUsed(disk.getTotalSpace() - disk.getUnallocatedSpace()));
    });
    return answer.build();
  }

  private interface Deed {
    void run() throws IOException;
  }

  private static void done(Deed deed) throws CsiException {
    try {
      deed.run();
    } catch (IOException failed) {
      throw new CsiException(Status.Code.INTERNAL, failed.toString());
    }
  }

  /** Deletes a volume and its content. Succeeds if the volume does not exist. */
  public void delete(String handle) throws IOException {
    Path place = root.resolve(checked(handle));
    copies.cancel(handle);
    Path gone = root.resolve(GONE + handle);
    // An earlier request may have failed halfway.
    TreeDeletion.delete(gone);
    if (Files.exists(place)) {
      ProjectQuotas.limit(place, handle, 0);
      Files.move(place, gone, StandardCopyOption.ATOMIC_MOVE);
      TreeDeletion.delete(gone);
    }
  }

  private static String checked(String handle) {
    if (!NodeDisk.isHandle(handle)) {
      throw new IllegalArgumentException("invalid volume handle \"" + handle + "\"");
    }
    return handle;
  }
}
