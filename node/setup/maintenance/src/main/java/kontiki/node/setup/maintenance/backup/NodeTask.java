package kontiki.node.setup.maintenance.backup;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a control plane asks of a node: to save its data, or to restore one volume. A node gets the
 * password of one node's repository, never that of the cluster's.
 *
 * <p>Tasks and results are never stored. A host of 1.1.0 can neither read nor send one, because
 * {@link NodeTaskChannel} encrypts them.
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
   * Saves volumes, in the order in which their namespaces first appear.
   *
   * @param withHost whether to save the host's settings too
   */
  public record Save(
      String backup, List<Volume> volumes, boolean withHost, boolean withImages, Limits limits) {}

  /**
   * The limits of a node's part of a backup.
   *
   * @param pauseSeconds how long pods may be paused, unless they choose otherwise
   * @param budgets by namespace
   */
  public record Limits(long pauseSeconds, Map<String, Budget> budgets) {
    Budget of(String namespace) {
      return Objects.requireNonNull(budgets.get(namespace));
    }
  }

  /**
   * What a namespace may use on a node, for its hooks and copies together.
   *
   * @param maxBytes 0 for four times the size of the node's disk
   * @param retainedBytes the part of that in copies of deleted volumes
   */
  public record Budget(long seconds, long maxBytes, long retainedBytes) {}

  /**
   * Restores the volume {@code source} of a snapshot as {@code target}.
   *
   * @param ifExists what to do if the target exists
   * @param size the free space that it needs; null to write without a check
   * @param owner the JSON of the target's {@code VolumeOwner}, which is kept with replaced data;
   *     empty if it is unknown
   * @param hostPath null unless the source is a copy of a bind mount
   */
  public record Restore(
      String snapshot,
      String source,
      String target,
      IfExists ifExists,
      @Nullable VolumeSize size,
      String owner,
      @Nullable HostPath hostPath) {}

  /**
   * The path on a node that a copy was made from.
   *
   * @param inPlace whether that path gets the data, and not the target's directory
   */
  public record HostPath(String path, boolean inPlace) {
    public static @Nullable HostPath of(Manifest.VolumeCopy copy, boolean inPlace) {
      String path = copy.details().hostPath();
      return path.isEmpty() ? null : new HostPath(path, inPlace);
    }
  }

  /** What a restore does with a volume that exists. */
  public enum IfExists {
    KEEP,
    REPLACE
  }

  /**
   * What a restore has done.
   *
   * @param isNew false if the volume existed, and was kept
   * @param replaced where the volume's earlier data is now; empty if there was none
   */
  public record Restored(boolean isNew, String replaced) {}

  /** Volumes that share pods, and so are copied together. */
  public record VolumeGroup(String namespace, List<Volume> volumes, List<PodHooks> pods) {}

  /**
   * A volume of the default StorageClass.
   *
   * @param hasData whether its directory must exist
   * @param parent the snapshot with its last good copy; empty if it has none
   * @param hostPath the node's path to copy in place of its directory; empty for none
   */
  public record Volume(
      String handle, String claim, boolean hasData, String parent, String hostPath) {}

  /**
   * A pod that uses a volume, with the commands to run before and after the copy.
   *
   * @param name NAMESPACE/NAME
   * @param claims its PVCs, as NAMESPACE/NAME
   * @param pauseSeconds the limit of a pause that it has chosen
   */
  public record PodHooks(
      String uid,
      String name,
      @Nullable Hook pre,
      @Nullable Hook post,
      List<String> claims,
      @Nullable Long pauseSeconds) {
    /** {@link PodControl} stores these, and release 1.0.0 stored no PVCs. */
    public PodHooks {
      claims = Objects.requireNonNullElse(claims, List.of());
    }
  }

  /** A command to run in a container. If a required one fails, the backup is incomplete. */
  public record Hook(
      String container, List<String> command, long timeoutSeconds, boolean required) {}

  /**
   * Something that a node has not saved as it was asked to.
   *
   * @param handle the volume; null for the host's settings
   */
  public record Failure(@Nullable String handle, String cause) {
    public Failure {
      Objects.requireNonNull(cause);
    }
  }

  /**
   * What a node has done.
   *
   * @param hostSnapshot the snapshot with the host's settings; empty for none
   * @param restored null after a backup
   */
  public record Result(
      List<Manifest.VolumeCopy> volumes,
      String hostSnapshot,
      List<Failure> failures,
      long bytes,
      long addedBytes,
      @Nullable Restored restored) {

    /** Rejects what a faulty node has left out. */
    public Result {
      volumes = List.copyOf(volumes);
      failures = List.copyOf(failures);
      Objects.requireNonNull(hostSnapshot);
    }
  }

  @Override
  public String toString() {
    return "NodeTask[" + repositoryNode + "]";
  }
}
