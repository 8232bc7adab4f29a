package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.cli.DataLoss;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.ReplacedState;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiException;

/**
 * The data directory that a cluster or a node is restored into, and the steps that both need. The
 * caller holds the lock of restores.
 *
 * @param existing the cluster that the host has
 * @param work an empty directory in the data directory
 * @param allowsPartial whether to go on although some volumes do not fit on the disk
 */
public record RestoreTarget(
    HostCommands command,
    ClusterDataDirLayout layout,
    Optional<ClusterSpec> existing,
    Path work,
    boolean allowsPartial) {

  /** Returns whether a directory without a spec has a datastore or volumes that survived. */
  public static boolean hasSurvivingData(ClusterDataDirLayout layout) throws IOException {
    return Files.isDirectory(layout.store(ClusterNetworkDefaults.memberName(1)).resolve("member"))
        || DirectoryTrees.list(layout.node("any").resolveSibling("")).stream()
            .anyMatch(
                node -> Files.isDirectory(layout.volumes(String.valueOf(node.getFileName()))));
  }

  RestoreMarker marker() {
    return new RestoreMarker(layout);
  }

  Path datastore() {
    return ReplacedState.datastore(layout);
  }

  ClusterBackup.Content extract(BackupSource backup) throws IOException {
    ClusterBackup.Content content = backup.extract(Files.createDirectory(work.resolve("cluster")));
    command.step(
        "verified the backup" + (backup instanceof BackupSource.Whole ? " " + backup.id() : ""));
    return content;
  }

  /**
   * Throws if the host belongs to another cluster than the backup.
   *
   * @param saved the specs of the hosts in the backup
   */
  void requireSameCluster(
      BackupSource backup, ClusterBackup.Content content, List<ClusterSpec> saved)
      throws IOException {
    boolean hasSameId =
        existing
            .filter(own -> saved.stream().anyMatch(one -> one.id().equals(own.id())))
            .isPresent();
    if (!hasSameId && !ClusterIdentity.matches(content, layout)) {
      throw new IOException(
          "%s is a backup of another cluster than the one in %s, so nothing was changed: check the source, or restore it on a host without a cluster"
              .formatted(backup, layout.root()));
    }
  }

  /**
   * Returns where the host's datastore will be kept, or empty if there is nothing to keep. A
   * resumed restore continues with the directory that it began with.
   */
  Optional<ReplacedState> planReplacement() throws IOException {
    Optional<RestoreMarker.Unfinished> unfinished = marker().unfinished();
    if (unfinished.isPresent()) {
      return Optional.of(unfinished.get().replaced())
          .filter(id -> !id.isEmpty())
          .map(id -> new ReplacedState(layout, id));
    }
    if (!HostMounts.below(datastore()).isEmpty() || HostMounts.isMountPoint(layout.backups())) {
      throw new IOException(
          "%s and %s must be on the data directory's file system, so nothing was changed: unmount them"
              .formatted(datastore(), layout.backups()));
    }
    return Files.exists(datastore()) || Files.exists(layout.pki())
        ? Optional.of(ReplacedState.next(layout, Instant.now()))
        : Optional.empty();
  }

  /** Asks before the datastore is replaced, unless an interrupted run has already done so. */
  void confirm(ReplacedState replaced, String description, DataLoss.LastBackup backup)
      throws IOException {
    if (replaced.isComplete()) {
      return;
    }
    command
        .out()
        .printf(
            "The pods on this host restart. Its datastore and keys are kept for %d days in %s.%n",
            ReplacedState.MAX_AGE.toDays(), replaced.directory());
    String cluster =
        existing.map(one -> one.slot().description()).orElse("the cluster in " + layout.root());
    var item = new DataLoss.Item(description, ReplacedState.size(datastore()));
    command.confirm(new DataLoss(cluster, List.of(item), backup));
  }

  /**
   * Stops the host, and takes its datastore away. The cluster cannot start until the caller has
   * called {@link RestoreMarker#finish}.
   */
  void clearDatastore(String backupId, Optional<ReplacedState> replaced)
      throws IOException, InterruptedException {
    if (existing.isPresent()) {
      command.stop(existing.get());
    }
    marker()
        .begin(new RestoreMarker.Unfinished(backupId, replaced.map(ReplacedState::id).orElse("")));
    if (replaced.isPresent()) {
      replaced.get().takeOver();
    }
    // Anything here now is from an interrupted run, and has never been started.
    DirectoryTrees.delete(datastore());
  }

  /**
   * Returns the PVs in a datastore that was replaced. A damaged one is a common reason to restore,
   * so that only causes a warning.
   */
  List<JsonObject> replacedVolumes(ReplacedState replaced) {
    try {
      Path directory = Files.createTempDirectory(work, "replaced-");
      try {
        return BackupSource.Datastore.isIn(replaced.directory())
                && !DirectoryTrees.list(ReplacedState.datastore(replaced.layout())).isEmpty()
            ? read(
                new BackupSource.Datastore(replaced.layout(), command).extract(directory),
                "persistentvolumes",
                "")
            : List.of();
      } finally {
        DirectoryTrees.delete(directory);
      }
    } catch (IOException | PkiException unreadable) {
      command.warn("cannot look up volumes in the replaced datastore: " + unreadable.getMessage());
      return List.of();
    }
  }

  /** Returns the PVs in all replaced datastores, newest first. */
  List<JsonObject> allReplacedVolumes() {
    try {
      return ReplacedState.list(layout).reversed().stream()
          .flatMap(replaced -> replacedVolumes(replaced).stream())
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /**
   * @param namespace empty for a resource without namespaces
   */
  static List<JsonObject> read(ClusterBackup.Content content, String resource, String namespace)
      throws IOException {
    List<JsonObject> objects = new ArrayList<>();
    StoredObjects.read(
        content,
        (kind, in) -> kind.equals(resource) && in.equals(namespace),
        stored -> objects.add(stored.object()));
    return objects;
  }

  void run(PrintWriter out, List<String> arguments, String failure) throws IOException {
    if (command.run(out, arguments) != 0) {
      throw new IOException(failure + "; run this again to resume");
    }
  }
}
