package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.node.setup.host.images.HostImageStore;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.HostFiles;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.VolumeRestorer;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/**
 * Gives a host the volumes, settings and images that it lacks. It replaces none that exists, and
 * prefers the data that a node keeps of a deleted PVC to the backup's older copy. Used once.
 */
final class HostData {
  /** The kubelet decides what has expired. Whatever is still on disk is newer than the backup. */
  private static final Duration ANY_AGE = Duration.ofDays(36_500);

  private final RestoreTarget target;
  private final HostCommands command;
  private final Optional<BackupSource.Whole> backup;
  private final List<String> nodes;
  private final List<String> failures = new ArrayList<>();
  private final List<Volume> volumes = new ArrayList<>();
  private Optional<HostFiles> files = Optional.empty();

  /** Where a volume's data is. */
  enum Origin {
    NODE("Keeps its current data"),
    DELETED("Gets the data that it had when it was deleted"),
    MOVED("Has moved to another node since the backup, and keeps its current data there"),
    BACKUP("Is missing, and comes from the backup"),
    NONE("Is missing, and the backup has no copy");

    private final String description;

    Origin(String description) {
      this.description = description;
    }
  }

  /**
   * @param claim NAMESPACE/NAME
   */
  record Volume(String node, String handle, String claim, Origin origin) {}

  /**
   * @param backup empty unless the source is a full backup
   */
  HostData(RestoreTarget target, Optional<BackupSource.Whole> backup, List<String> nodes) {
    this.target = target;
    this.command = target.command();
    this.backup = backup;
    this.nodes = nodes;
  }

  /** Returns what could not be restored. */
  List<String> failures() {
    return failures;
  }

  /** Extracts the host's files to the work directory, and returns the spec that it had. */
  Optional<ClusterSpec> extractFiles() {
    if (backup.isEmpty() || nodes.isEmpty()) {
      return Optional.empty();
    }
    try {
      Path directory = target.work().resolve("host");
      if (backup
          .get()
          .repository()
          .extractHost(backup.get().manifest(), nodes.getFirst(), directory)) {
        files = Optional.of(new HostFiles(directory));
        return Optional.of(files.get().spec());
      }
    } catch (IOException failed) {
      failures.add("the host's settings and images are not restored: " + ErrorText.of(failed));
    }
    return Optional.empty();
  }

  /**
   * Decides where each volume comes from, and prints that. Changes nothing.
   *
   * @param pvs the PVs of the restored cluster; if they are unknown, the backup's volumes are used
   */
  List<Volume> plan(Optional<List<JsonObject>> pvs) throws IOException {
    for (String node : nodes) {
      requireMounted(node);
      SortedMap<String, String> claims = claims(node, pvs);
      Path directory = target.layout().volumes(node);
      boolean isComplete =
          claims.keySet().stream().allMatch(handle -> Files.exists(directory.resolve(handle)));
      Set<String> deleted = isComplete ? Set.of() : deletedVolumes(node).keySet();
      for (Map.Entry<String, String> claim : claims.entrySet()) {
        String handle = claim.getKey();
        volumes.add(new Volume(node, handle, claim.getValue(), origin(node, handle, deleted)));
      }
    }
    for (Volume volume : volumes) {
      command.out().printf("%s: %s%n", volume.origin().description, volume.claim());
    }
    for (String node : nodes) {
      requireSpace(node);
    }
    return List.copyOf(volumes);
  }

  /** Otherwise all volumes would look lost, and older copies would take their place. */
  private void requireMounted(String node) throws IOException {
    var location = new VolumeLocation(target.layout().kubeletDirectory(node));
    Path directory = location.current();
    boolean isUnmounted =
        Files.exists(location.mountMarker()) && !HostMounts.isMountPoint(directory);
    if (isUnmounted || (Files.isSymbolicLink(directory) && !Files.isDirectory(directory))) {
      throw new IOException(
          "the disk with the volumes of %s is missing, so nothing was changed: mount it, or a new one, for %s"
              .formatted(node, directory));
    }
  }

  /** Returns the PVC of each volume that a node should have, by handle. */
  private SortedMap<String, String> claims(String node, Optional<List<JsonObject>> pvs) {
    SortedMap<String, String> claims = new TreeMap<>();
    if (pvs.isEmpty()) {
      backup.stream()
          .flatMap(whole -> whole.manifest().volumes().stream())
          .filter(copy -> copy.node().equals(node))
          .forEach(copy -> claims.put(copy.handle(), copy.claim()));
    }
    for (JsonObject pv : pvs.orElse(List.of())) {
      String handle = BackupPlan.handleOf(pv);
      if (!handle.isEmpty()
          && ClaimVolumes.nodeOf(pv).equals(node)
          && (BackupPlan.hasData(pv) || copyOn(node, handle).isPresent())) {
        claims.put(handle, VolumeReconciler.claimOf(pv));
      }
    }
    return claims;
  }

  private Optional<VolumeCopy> copyOn(String node, String handle) {
    return backup.flatMap(whole -> whole.copyOf(handle)).filter(copy -> copy.node().equals(node));
  }

  private Origin origin(String node, String handle, Set<String> deleted) throws IOException {
    String hostPath = copyOn(node, handle).map(copy -> copy.details().hostPath()).orElse("");
    if (!hostPath.isEmpty() && !VolumeRestorer.hasData(Path.of(hostPath))) {
      return Origin.BACKUP;
    } else if (Files.exists(target.layout().volumes(node).resolve(handle))) {
      return Origin.NODE;
    } else if (MoveDirectory.isTaken(target.layout().volumes(node).resolve(handle))) {
      return Origin.MOVED;
    } else if (deleted.contains(handle)) {
      return Origin.DELETED;
    }
    return copyOn(node, handle).isPresent() ? Origin.BACKUP : Origin.NONE;
  }

  private DeletedVolumeStore deletedStore(String node) throws IOException {
    return DeletedVolumeStore.open(target.layout().volumes(node), ANY_AGE, InstantSource.system());
  }

  private Map<String, VolumeOwner> deletedVolumes(String node) throws IOException {
    Map<String, VolumeOwner> owners = new HashMap<>();
    deletedStore(node).list("").stream()
        .filter(item -> !item.has("replaces"))
        .forEach(item -> owners.put(item.stringOrEmpty("volume"), VolumeOwner.of(item)));
    return owners;
  }

  private List<VolumeCopy> copiesFor(String node) {
    return volumes.stream()
        .filter(volume -> volume.node().equals(node) && volume.origin() == Origin.BACKUP)
        .flatMap(volume -> copyOn(node, volume.handle()).stream())
        .toList();
  }

  /** With the user's consent, a volume that does not fit fails alone later. */
  private void requireSpace(String node) throws IOException {
    if (target.allowsPartial() || copiesFor(node).isEmpty()) {
      return;
    }
    try {
      restorer(node).requireSpace(manifestOfMissing(node), node);
    } catch (IOException tooLarge) {
      throw new IOException(
          tooLarge.getMessage()
              + ". Nothing was changed. With --partial, the volumes that do not fit are left out",
          tooLarge);
    }
  }

  /** Returns the planned volumes that have moved from this host to another node. */
  List<Volume> movedVolumes() {
    return volumes.stream().filter(volume -> volume.origin() == Origin.MOVED).toList();
  }

  /** Returns whether {@link #restore} changes what a running kubelet has in memory. */
  boolean needsStoppedKubelet() {
    return volumes.stream().anyMatch(volume -> volume.origin() == Origin.DELETED);
  }

  /** Puts the files and the planned volumes in place. */
  void restore() throws IOException {
    backup.map(BackupSource.Whole::manifest).ifPresent(this::warnOfGaps);
    try {
      if (files.isPresent()) {
        files
            .get()
            .restore(target.layout())
            .forEach(kept -> command.warn(kept + " exists, and was kept"));
      }
    } catch (IOException failed) {
      failures.add("the host's settings are not restored: " + ErrorText.of(failed));
    }
    for (Volume volume : volumes) {
      if (volume.origin() == Origin.DELETED) {
        takeBack(volume);
      }
    }
    for (String node : nodes) {
      if (!copiesFor(node).isEmpty()) {
        failures.addAll(restorer(node).restoreAll(manifestOfMissing(node), node, command::step));
      }
    }
  }

  private void warnOfGaps(Manifest manifest) {
    manifest.failures().forEach(failure -> command.warn("the backup is incomplete: " + failure));
    manifest.omitted().forEach(omitted -> command.warn("the backup lacks " + omitted));
  }

  private void takeBack(Volume volume) throws IOException {
    VolumeOwner owner = deletedVolumes(volume.node()).get(volume.handle());
    if (owner != null
        && deletedStore(volume.node()).restore(volume.handle(), volume.handle(), owner)) {
      command.step("restored %s as it was when it was deleted".formatted(volume.claim()));
    } else {
      failures.add(volume.claim() + " is not restored: its deleted data is in use or has expired");
    }
  }

  private VolumeRestorer restorer(String node) throws IOException {
    BackupSource.Whole whole = backup.orElseThrow();
    return whole.repository().restorer(whole.manifest(), node, target.layout().volumes(node));
  }

  /** Returns the backup's manifest with only the volumes that come from it. */
  private Manifest manifestOfMissing(String node) {
    Manifest all = backup.orElseThrow().manifest();
    return new Manifest(
        all.format(),
        all.id(),
        all.passwords(),
        all.hosts(),
        copiesFor(node),
        all.omitted(),
        all.failures(),
        all.retained(),
        all.unsaved());
  }

  /** Loads the backup's images, unless the started host has loaded ones, which may be newer. */
  void loadImages() throws IOException {
    Optional<Path> archive = files.flatMap(HostFiles::images);
    if (archive.isEmpty()) {
      return;
    }
    ClusterSpec cluster = ClusterSpec.read(target.layout().spec()).orElseThrow();
    try (HostImageStore images = HostImageStore.connect(cluster)) {
      if (target.existing().isPresent()
          && images.list().stream().anyMatch(row -> row.source() == HostImageStore.Source.LOADED)) {
        command.step("kept the images that are loaded on this host");
        return;
      }
    }
    target.run(
        command.out(),
        List.of("image", "load", "--data-dir=" + target.layout().root(), archive.get().toString()),
        "the images are not loaded");
  }
}
