package kontiki.node.host.backup;

import io.fabric8.kubernetes.api.model.Namespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.host.backup.Manifest.VolumeCopy;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.node.host.plane.ControlPlaneCertBundle;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * The whole backups at a destination. Each is one snapshot of the cluster's repository, whose
 * manifest names snapshots of the nodes' repositories. Not thread-safe.
 */
public final class BackupRepository {
  private static final String CLUSTER_TAG = "cluster";

  /**
   * A stored backup.
   *
   * @param cluster the UID of the cluster's namespace kube-system
   * @param bytes its size before deduplication and compression
   */
  public record Entry(
      String id, String snapshot, String cluster, long volumes, long bytes, long failures) {}

  private final Destination destination;
  private final Path cache;
  private final Consumer<String> progress;
  private final Restic restic;
  private final String key;

  /**
   * Opens the repository.
   *
   * @param mayCreate whether to create it if it is missing
   */
  public BackupRepository(
      Destination destination,
      String passphrase,
      Path cache,
      boolean mayCreate,
      Consumer<String> progress)
      throws IOException {
    this.destination = destination;
    this.cache = cache;
    this.progress = progress;
    this.restic =
        new Restic(destination, destination.clusterRepository(), passphrase, cache, progress);
    this.key = mayCreate ? restic.openOrCreate() : restic.open();
  }

  public Destination destination() {
    return destination;
  }

  /** Returns the backups, oldest first. */
  public List<Entry> list() throws IOException {
    return restic.snapshots().stream()
        .filter(one -> BackupIds.isValid(one.tag(NodeTaskRunner.BACKUP_TAG)))
        .map(one ->
            new Entry(
                one.tag(NodeTaskRunner.BACKUP_TAG),
                one.id(),
                one.tag(CLUSTER_TAG),
                one.number("volumes"),
                one.number("bytes"),
                one.number("failures")))
        .sorted(Comparator.comparing(Entry::id))
        .toList();
  }

  /** Like {@link #list}, but throws if there are backups of a cluster other than this one. */
  public List<Entry> listOwn(ApiClient api) throws IOException {
    List<Entry> entries = list();
    String cluster = clusterUid(api);
    if (entries.stream().anyMatch(entry -> !entry.cluster().equals(cluster))) {
      throw new IOException(
          destination + " has the backups of another cluster: choose another directory or prefix");
    }
    return entries;
  }

  private static String clusterUid(ApiClient api) {
    return api.resource(Namespace.class).get("kube-system").getMetadata().getUid();
  }

  /** Returns the backup with this ID, or the newest for null. */
  public Entry find(@Nullable String id) throws IOException {
    return list().stream()
        .filter(entry -> id == null || entry.id().equals(id))
        .reduce((_, later) -> later)
        .orElseThrow(() ->
            new IOException(
                "%s has no backup%s: '%s backup ls' lists the backups"
                    .formatted(destination, id == null ? "" : " " + id, ProgramName.NAME)));
  }

  public Manifest manifest(Entry entry) throws IOException {
    byte[] json = restic.read(entry.snapshot(), Manifest.FILE).getBytes(StandardCharsets.UTF_8);
    if (Json.tree(json).path("format").asInt(0) != Manifest.FORMAT) {
      throw new IOException("backup " + entry.id() + " is from a later release: install that one");
    }
    return Json.read(json, Manifest.class);
  }

  /** Extracts a backup's control plane to a directory. */
  public ClusterBackup.Content extract(Entry entry, Path directory) throws IOException {
    restic.restore(entry.snapshot(), List.of(), directory);
    return ClusterBackup.readExported(directory);
  }

  /** Extracts the files of a node's host to a directory, if the backup has them. */
  public Optional<HostFiles> extractHost(Manifest manifest, String node, Path directory)
      throws IOException {
    for (Manifest.HostCopy host : manifest.hosts()) {
      if (host.node().equals(node)) {
        nodeRestic(manifest, node).restore(host.snapshot(), List.of(), directory);
        return Optional.of(new HostFiles(directory));
      }
    }
    return Optional.empty();
  }

  /** Restores the volumes that a node had, except those that exist. */
  public void restoreVolumes(Manifest manifest, String node, Path root) throws IOException {
    VolumeRestorer restorer = new VolumeRestorer(nodeRestic(manifest, node), root);
    for (VolumeCopy copy : manifest.volumes()) {
      if (copy.node().equals(node)) {
        boolean isNew =
            restorer.restore(new NodeTask.Restore(copy.snapshot(), copy.handle(), copy.handle()));
        progress.accept(
            isNew ? "restored " + copy.describe(manifest) : "kept the existing " + copy.claim());
      }
    }
  }

  /** Returns the task that restores a copy as another volume, on any node. */
  public NodeTask restoreTask(Manifest manifest, VolumeCopy copy, String handle) {
    return new NodeTask(
        destination,
        copy.node(),
        manifest.passwords().getOrDefault(copy.node(), ""),
        null,
        new NodeTask.Restore(copy.snapshot(), copy.handle(), handle));
  }

  /**
   * Reads all data of the repositories that a backup uses, and throws if any is damaged or gone.
   */
  public void verify(Manifest manifest) throws IOException {
    restic.check();
    for (String node : manifest.nodes()) {
      Restic repository = nodeRestic(manifest, node);
      repository.check();
      List<Restic.Snapshot> stored = repository.snapshots();
      for (String needed : manifest.snapshotsOf(node)) {
        if (stored.stream().noneMatch(one -> one.id().startsWith(needed))) {
          throw new IOException(
              "the repository of node %s lacks snapshot %s".formatted(node, needed));
        }
      }
      progress.accept("read all data of node " + node);
    }
  }

  private Restic nodeRestic(Manifest manifest, String node) {
    return new Restic(
        destination,
        destination.nodeRepository(node),
        manifest.passwords().getOrDefault(node, ""),
        cache,
        progress);
  }

  /** Returns the password of a node's repository, which reveals nothing about the passphrase. */
  String nodePassword(String node) {
    return ControlPlaneCertBundle.deriveKey(
        key.getBytes(StandardCharsets.US_ASCII), "node " + node);
  }

  void unlock() throws IOException {
    restic.unlock();
  }

  /**
   * Stores a backup.
   *
   * @param directory the exported control plane
   * @param nodeBytes the size of what the nodes have saved
   */
  Restic.Saved store(Manifest manifest, Path directory, long nodeBytes, ApiClient api)
      throws IOException {
    Files.write(directory.resolve(Manifest.FILE), Json.write(manifest));
    List<String> entries = new ArrayList<>();
    long bytes = nodeBytes;
    for (Path entry : DirectoryTrees.list(directory)) {
      entries.add(String.valueOf(entry.getFileName()));
      bytes += Files.size(entry);
    }
    List<String> tags =
        List.of(
            NodeTaskRunner.BACKUP_TAG + "=" + manifest.id(),
            CLUSTER_TAG + "=" + clusterUid(api),
            "volumes=" + manifest.volumes().size(),
            "bytes=" + bytes,
            "failures=" + manifest.failures().size());
    Restic.Saved saved = restic.backup(directory, entries, tags, MonitoredProcess.NO_TIMEOUT);
    if (!saved.readError().isEmpty()) {
      restic.forget(List.of(saved.id()));
      throw new IOException("cannot read the exported datastore: " + saved.readError());
    }
    return saved;
  }

  /** Deletes all but the newest backups, and returns those. Nodes delete their data next time. */
  List<Entry> keepNewest(List<Entry> entries, int count) throws IOException {
    int expired = Math.max(0, entries.size() - count);
    restic.forget(entries.subList(0, expired).stream().map(Entry::snapshot).toList());
    return entries.subList(expired, entries.size());
  }
}
