package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.base.time.Deadline;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.TimeRange;
import kontiki.node.setup.maintenance.backup.Manifest.HostCopy;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * The full backups at a destination. Each is one snapshot of the cluster's repository, whose
 * manifest names snapshots of the nodes' repositories. Not thread-safe.
 */
public final class BackupRepository {
  static final String BACKUP_TAG = "backup";
  private static final String CLUSTER_TAG = "cluster";

  /** Marks a backup until its Lease is known to have lasted until after it was stored. */
  private static final String UNCONFIRMED_TAG = "unconfirmed";

  private static final String SCOPE_TAG = "only";

  /**
   * A stored backup.
   *
   * @param cluster the UID of the cluster's namespace kube-system
   * @param bytes its size before deduplication and compression
   * @param isConfirmed false if its Lease may have been lost, and with it any of its data
   * @param scope the volumes that it has copied; for the others, it names their earlier copies
   */
  public record Entry(
      String id,
      String snapshot,
      String cluster,
      long volumes,
      long bytes,
      long failures,
      boolean isConfirmed,
      BackupScope scope) {
    public boolean isComplete() {
      return failures == 0 && isConfirmed;
    }
  }

  private final Restic.Access access;
  private final Host host;
  private final Restic restic;
  private final String key;
  private final Map<String, Manifest> manifests = new HashMap<>();
  private @Nullable BackupLease lease;

  /**
   * Opens the repository.
   *
   * @param mayCreate whether to create it if it is missing
   */
  public BackupRepository(Restic.Access access, String passphrase, boolean mayCreate)
      throws IOException {
    this.access = access;
    this.host = access.host();
    this.restic = new Restic(access, access.destination().clusterRepository(), passphrase);
    try {
      if (mayCreate) {
        var _ = restic.createIfMissing();
      }
      this.key = restic.open();
    } catch (Command.FailedException notOpened) {
      throw new IOException(
          "%s. Check the destination, its credentials and the passphrase"
              .formatted(notOpened.getMessage()),
          notOpened);
    }
  }

  public Destination destination() {
    return access.destination();
  }

  /**
   * Returns the backups, oldest first. An unconfirmed one can have the ID of another, as after an
   * interrupted confirmation. The ID then means the last of them.
   */
  public List<Entry> list() throws IOException {
    return restic.snapshots().stream()
        .filter(snapshot -> BackupIds.isValid(snapshot.tag(BACKUP_TAG)))
        .map(snapshot ->
            new Entry(
                snapshot.tag(BACKUP_TAG),
                snapshot.id(),
                snapshot.tag(CLUSTER_TAG),
                snapshot.number("volumes"),
                snapshot.number("bytes"),
                snapshot.number("failures"),
                !snapshot.tags().contains(UNCONFIRMED_TAG),
                BackupScope.parse(snapshot.tag(SCOPE_TAG))))
        .sorted(Comparator.comparing(Entry::id).thenComparing(Entry::isConfirmed))
        .toList();
  }

  /** Like {@link #list}, but throws if there are backups of a cluster with another UID. */
  List<Entry> listOwn(String cluster) throws IOException {
    List<Entry> entries = list();
    if (entries.stream().anyMatch(entry -> !entry.cluster().equals(cluster))) {
      throw new IOException(
          destination()
              + " has the backups of another cluster: choose another directory or prefix");
    }
    return entries;
  }

  public List<Entry> listOwn(ClusterApi api) throws IOException {
    return listOwn(SystemObjects.clusterUid(api));
  }

  /** Returns the backup with this ID, or the newest for null. */
  public Entry find(@Nullable String id) throws IOException {
    return list().stream()
        .filter(entry -> id == null || entry.id().equals(id))
        .reduce((_, later) -> later)
        .orElseThrow(() -> noSuchBackup(id));
  }

  /** Like {@link #find}, but the newest is that of the backups that have copied these volumes. */
  public Entry find(@Nullable String id, BackupScope needed) throws IOException {
    if (id != null) {
      return find(id);
    }
    return list().stream()
        .filter(entry -> entry.scope().includes(needed))
        .reduce((_, later) -> later)
        .orElseThrow(() -> noSuchBackup(needed.isAll() ? null : "of " + needed));
  }

  IOException noSuchBackup(@Nullable String id) {
    return new IOException(
        "%s has no backup%s: '%s backup ls' lists the backups"
            .formatted(destination(), id == null ? "" : " " + id, ProgramName.NAME));
  }

  /** Reads a manifest, from the cache if it has been read before. */
  public Manifest manifest(Entry entry) throws IOException {
    Manifest manifest = manifests.get(entry.snapshot());
    if (manifest == null) {
      Path file = manifestCache().resolve(entry.snapshot());
      Optional<byte[]> cached = host.read(file);
      byte[] json =
          cached.isPresent()
              ? cached.get()
              : restic.read(entry.snapshot(), Manifest.FILE).getBytes(StandardCharsets.UTF_8);
      manifest = parse(entry, json);
      if (cached.isEmpty()) {
        host.write(file, json);
      }
      manifests.put(entry.snapshot(), manifest);
    }
    return manifest;
  }

  private Path manifestCache() {
    return access.cache().resolve("manifests");
  }

  private static Manifest parse(Entry entry, byte[] json) throws IOException {
    String later = "backup " + entry.id() + " is from a later release: install that one";
    try {
      Manifest manifest = Json.read(json, Manifest.class);
      if (manifest.format() != Manifest.FORMAT) {
        throw new IOException(later);
      }
      return manifest;
    } catch (IllegalArgumentException unknownFormat) {
      // The parser's message could quote a password.
      throw new IOException(later);
    }
  }

  /**
   * Reads the manifests of all backups, and lists the repositories that they need.
   *
   * @param moreNodes other nodes whose repositories to list
   */
  public BackupCatalog catalog(List<Entry> entries, Set<String> moreNodes) throws IOException {
    for (Path cached : host.list(manifestCache())) {
      if (entries.stream().noneMatch(entry -> cached.endsWith(entry.snapshot()))) {
        host.delete(cached);
      }
    }
    var catalog = new BackupCatalog(entries, new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    Set<String> nodes = new TreeSet<>(moreNodes);
    for (Entry entry : entries) {
      try {
        Manifest manifest = manifest(entry);
        catalog.manifests().put(entry.id(), manifest);
        nodes.addAll(manifest.repositories());
      } catch (IOException failed) {
        catalog
            .errors()
            .add(
                "no space is freed until backup %s is readable or deleted: %s"
                    .formatted(entry.id(), ErrorText.of(failed)));
      }
    }
    for (String node : nodes) {
      try {
        catalog.snapshots().put(node, ofNode(node).snapshots());
      } catch (IOException failed) {
        catalog.errors().add("the repository of node " + node + ": " + ErrorText.of(failed));
      }
    }
    return catalog;
  }

  /** Extracts a backup's control plane to a directory. */
  public void extract(Entry entry, Path directory) throws IOException {
    restic.restore(entry.snapshot(), List.of(), directory, "the control plane");
  }

  /** Extracts the files of a node's host to a directory. Returns whether the backup has them. */
  public boolean extractHost(Manifest manifest, String node, Path directory) throws IOException {
    for (HostCopy copy : manifest.hosts()) {
      if (copy.node().equals(node)) {
        ofNode(manifest, node).restore(copy.snapshot(), List.of(), directory, "the host's files");
        return true;
      }
    }
    return false;
  }

  /** Returns what restores the copies from a node's repository to a directory of this host. */
  public VolumeRestorer restorer(Manifest manifest, String node, Path root) {
    return new VolumeRestorer(host, ofNode(manifest, node), root);
  }

  /**
   * Reads a share of the data of the cluster's repository, and of those of some nodes.
   *
   * @param share as for {@link Restic#check}
   * @return what is damaged or unreadable
   */
  List<String> check(Set<String> nodes, int share) {
    List<String> errors = new ArrayList<>();
    for (Restic each :
        Stream.concat(Stream.of(restic), nodes.stream().map(this::ofNode)).toList()) {
      try {
        each.check(share);
      } catch (IOException failed) {
        errors.add(ErrorText.of(failed));
      }
    }
    return errors;
  }

  /** Reads all data of the repositories that a backup uses, and returns what is damaged or gone. */
  public List<String> verify(Manifest manifest) throws IOException {
    List<String> errors = check(manifest.repositories(), Restic.ALL_DATA);
    for (String node : errors.isEmpty() ? manifest.repositories() : Set.<String>of()) {
      List<Restic.Snapshot> stored = ofNode(manifest, node).snapshots();
      for (String needed : manifest.snapshotsOf(node)) {
        if (stored.stream().noneMatch(snapshot -> snapshot.id().startsWith(needed))) {
          errors.add("the repository of node %s lacks snapshot %s".formatted(node, needed));
        }
      }
    }
    return errors;
  }

  private Restic ofNode(String node) {
    return new Restic(access, destination().nodeRepository(node), nodePassword(node));
  }

  private Restic ofNode(Manifest manifest, String node) {
    return new Restic(
        access, destination().nodeRepository(node), manifest.passwords().getOrDefault(node, ""));
  }

  /** Returns the password of a node's repository, which reveals nothing about the passphrase. */
  String nodePassword(String node) {
    return ControlPlaneCertBundle.deriveKey(
        key.getBytes(StandardCharsets.US_ASCII), "node " + node);
  }

  /** Lets this object store and delete backups, for as long as the Lease is held. */
  void allowWrites(BackupLease heldLease) {
    lease = heldLease;
  }

  private void confirmLease() throws IOException {
    try {
      Objects.requireNonNull(lease, "the repository is not open for writing").confirm();
    } catch (ApiException unreachable) {
      throw new IOException(
          "cannot renew the backup's Lease: " + ErrorText.of(unreachable), unreachable);
    }
  }

  void unlock() throws IOException {
    host.delete(Restic.temporaryFiles(access));
    restic.unlock();
  }

  /**
   * Stores a backup. The storage cannot refuse a host that loses the Lease during the upload, so
   * the backup is incomplete until the Lease has been confirmed afterwards.
   *
   * @param directory the exported control plane
   * @param nodeBytes the size of what the nodes have saved
   * @param cluster the cluster's UID
   */
  Restic.Saved store(
      Manifest manifest, BackupScope scope, Path directory, long nodeBytes, String cluster)
      throws IOException {
    host.write(directory.resolve(Manifest.FILE), Json.write(manifest));
    Deadline never = Deadline.NONE;
    long bytes =
        nodeBytes + host.trees().summarize(List.of(directory), TimeRange.NONE, never).bytes();
    List<String> tags =
        List.of(
            BACKUP_TAG + "=" + manifest.id(),
            CLUSTER_TAG + "=" + cluster,
            "volumes=" + manifest.volumes().size(),
            "bytes=" + bytes,
            "failures=" + manifest.failures().size(),
            SCOPE_TAG + "=" + scope,
            UNCONFIRMED_TAG);
    confirmLease();
    Restic.Saved saved = restic.backupAll(directory, tags, "the control plane");
    if (!saved.readErrors().isEmpty()) {
      confirmLease();
      restic.forget(List.of(saved.id()));
      throw new IOException(
          "cannot read the exported datastore: " + saved.readErrors().getFirst().text());
    }
    try {
      confirmLease();
      restic.removeTag(saved.id(), UNCONFIRMED_TAG);
    } catch (IOException failed) {
      throw new IOException(
          "backup %s is stored, but counts as incomplete: %s"
              .formatted(manifest.id(), ErrorText.of(failed)),
          failed);
    }
    return saved;
  }

  void forget(List<Entry> entries) throws IOException {
    if (!entries.isEmpty()) {
      confirmLease();
      restic.forget(entries.stream().map(Entry::snapshot).toList());
    }
  }

  void forget(String node, List<String> snapshots) throws IOException {
    if (!snapshots.isEmpty()) {
      Restic repository = ofNode(node);
      repository.unlock();
      confirmLease();
      repository.forget(snapshots);
    }
  }
}
