package kontiki.node.host.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a control plane asks of a node: to save its data, or to restore one volume. A node gets the
 * password of one node's repository, never that of the cluster's.
 *
 * @param repositoryNode the node whose repository is used
 */
public record NodeTask(
    Destination destination,
    String repositoryNode,
    String password,
    @Nullable Save save,
    @Nullable Restore restore) {

  /**
   * Saves volumes, and then deletes the snapshots that no backup needs.
   *
   * @param withHost whether to save the host's settings too
   * @param keptBackups the IDs of the stored backups
   * @param keptSnapshots the snapshots of earlier backups that those still use
   */
  public record Save(
      String backup,
      List<VolumeGroup> groups,
      boolean withHost,
      boolean withImages,
      List<String> keptBackups,
      List<String> keptSnapshots) {}

  /** Restores the volume {@code source} of a snapshot as {@code target}, unless that exists. */
  public record Restore(String snapshot, String source, String target) {}

  /**
   * Volumes that share pods, and so are copied together.
   *
   * @param pauseSeconds how long the pods may be paused; 0 for not at all
   */
  public record VolumeGroup(
      String namespace, List<Volume> volumes, List<PodHooks> pods, long pauseSeconds) {}

  /**
   * A volume of the default StorageClass.
   *
   * @param hasData whether its directory must exist
   */
  public record Volume(String handle, String claim, boolean hasData) {}

  /** A pod that uses a volume, with the commands to run before and after the copy. */
  public record PodHooks(String uid, String name, @Nullable Hook pre, @Nullable Hook post) {}

  /** A command to run in a container. If a required one fails, the backup is incomplete. */
  public record Hook(
      String container, List<String> command, long timeoutSeconds, boolean required) {}

  /**
   * What a node has saved.
   *
   * @param hostSnapshot the snapshot with the host's settings; empty for none
   */
  public record Result(
      List<Manifest.VolumeCopy> volumes,
      String hostSnapshot,
      List<String> failures,
      long bytes,
      long addedBytes) {
    static final Result EMPTY = new Result(List.of(), "", List.of(), 0, 0);
  }

  Restic restic(Path cache, Consumer<String> progress) {
    return new Restic(
        destination, destination.nodeRepository(repositoryNode), password, cache, progress);
  }

  @Override
  public String toString() {
    return "NodeTask[" + repositoryNode + "]";
  }
}
