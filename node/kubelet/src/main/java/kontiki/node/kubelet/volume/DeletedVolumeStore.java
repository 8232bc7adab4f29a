package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.base.files.DurableFiles;
import kontiki.base.limits.FairShare;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.volume.VolumeOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the directories of deleted PVCs for a time, so that their namespaces can restore them.
 *
 * <p>Each entry is a directory with a record and the data. It is valid only while it has both, so
 * one rename or unlink adds, restores or discards it, and a crash leaves nothing to repair. {@link
 * #sync} deletes the files of all other entries.
 *
 * <p>Thread-safe. The monitor orders those renames and unlinks. It is never held while a tree is
 * deleted, and is never taken while {@code deletionLock} is held.
 */
public final class DeletedVolumeStore {
  /**
   * A kubelet without this feature deletes {@code .gone-*}, so a rollback leaves no data behind.
   */
  static final String DIRECTORY = ".gone-kept";

  static final int MAX_PER_NAMESPACE = 32;
  static final int MAX_PER_NODE = 512;

  /** The default of the eviction threshold {@code nodefs.available}. */
  private static final int MIN_FREE_PERCENT = 10;

  private static final String RECORD = "record.json";
  private static final String DATA = "data";
  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final Duration IDLE_PERIOD = Duration.ofHours(1);
  private static final Logger LOG = LoggerFactory.getLogger(DeletedVolumeStore.class);

  private final Path disks;
  private final Duration maxAge;
  private final InstantSource clock;
  private final List<Entry> oldestFirst = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  private final Object deletionLock = new Object();

  /**
   * @param projectHandle the handle from which the ID of the data's quota project was derived
   */
  private record Entry(
      Path directory, String handle, String projectHandle, VolumeOwner owner, Instant deleted) {
    static Entry read(Path directory) throws IOException {
      JsonObject json = Json.parseObject(Files.readAllBytes(directory.resolve(RECORD)));
      return new Entry(
          directory,
          json.stringOrEmpty("volume"),
          json.stringOrEmpty("projectHandle"),
          VolumeOwner.of(json),
          Instant.ofEpochMilli(json.integer("deletedMillis", 0)));
    }

    void write() throws IOException {
      JsonObject json =
          owner
              .toJson()
              .put("volume", handle)
              .put("projectHandle", projectHandle)
              .put("deletedMillis", deleted.toEpochMilli());
      DurableFiles.write(directory.resolve(RECORD), Json.write(json));
    }

    Path data() {
      return directory.resolve(DATA);
    }

    boolean belongsTo(String namespaceUid) {
      return owner.namespaceUid().equals(namespaceUid);
    }
  }

  private DeletedVolumeStore(Path disks, Duration maxAge, InstantSource clock) {
    this.disks = disks;
    this.maxAge = maxAge;
    this.clock = clock;
  }

  /**
   * Opens the deleted volumes in the directory of a {@link NodeDiskDriver}.
   *
   * @param maxAge how long a volume is kept; zero keeps none
   */
  public static DeletedVolumeStore open(Path disks, Duration maxAge, InstantSource clock)
      throws IOException {
    DeletedVolumeStore store = new DeletedVolumeStore(disks, maxAge, clock);
    for (Path each : DirectoryListing.of(disks.resolve(DIRECTORY))) {
      if (Files.exists(each.resolve(RECORD)) && Files.exists(each.resolve(DATA))) {
        try {
          store.oldestFirst.add(Entry.read(each));
        } catch (TreeSyntaxException damaged) {
          LOG.warn("path={} event=deleted-volume-damaged error={}", each, damaged.toString());
        }
      }
    }
    store.oldestFirst.sort(Comparator.comparing(Entry::deleted));
    return store;
  }

  /**
   * Moves a volume's directory into the store. Leaves it in place if it does not exist, the store
   * is off, or the disk is too full for the record.
   *
   * @param quotaBytes the total capacity of the volumes that are kept for the owner's namespace
   */
  public synchronized void keep(String handle, VolumeOwner owner, long quotaBytes)
      throws IOException {
    Path volume = disks.resolve(NodeDiskDriver.requireValidHandle(handle));
    if (!maxAge.isPositive() || Files.notExists(volume)) {
      return;
    }
    changes.release();
    Entry entry;
    try {
      Path parent = Files.createDirectories(disks.resolve(DIRECTORY));
      entry =
          new Entry(
              Files.createTempDirectory(parent, handle + "-"),
              handle,
              ProjectQuotas.projectHandle(volume, handle),
              owner,
              clock.instant());
      entry.write();
      DurableFiles.sync(parent);
      DurableFiles.sync(disks);
      Files.move(volume, entry.data(), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      if (!isNearlyFull()) {
        throw failure;
      }
      LOG.warn("volume={} event=deleted-volume-not-kept error={}", handle, failure.toString());
      return;
    }
    oldestFirst.add(entry);
    DurableFiles.sync(entry.directory());
    DurableFiles.sync(disks);
    LOG.info("volume={} event=deleted-volume-kept path={}", handle, entry.data());
    enforceLimits(owner.namespaceUid(), quotaBytes);
  }

  private void enforceLimits(String namespaceUid, long quotaBytes) throws IOException {
    List<Entry> newestFirst =
        oldestFirst.reversed().stream().filter(each -> each.belongsTo(namespaceUid)).toList();
    long bytesLeft = quotaBytes;
    for (int i = 0; i < newestFirst.size(); i++) {
      bytesLeft = Math.max(-1, bytesLeft - newestFirst.get(i).owner().bytes());
      if (i >= MAX_PER_NAMESPACE || (i > 0 && bytesLeft < 0)) {
        discard(newestFirst.get(i), "namespace-limit");
      }
    }
    List<FairShare.Item<Entry>> items =
        oldestFirst.stream()
            .map(each -> new FairShare.Item<>(each, each.owner().namespaceUid(), 1))
            .toList();
    for (Entry each : FairShare.overBudget(items, MAX_PER_NODE)) {
      discard(each, "node-limit");
    }
  }

  /**
   * Makes a deleted volume the directory of a new one. Does nothing if that directory exists.
   *
   * @param owner the PVC of the new volume
   * @return false if a pod still has the data mounted; the caller retries
   * @throws IOException if the owner's namespace has no such volume, or the new one is smaller
   */
  public synchronized boolean restore(String source, String handle, VolumeOwner owner)
      throws IOException {
    Path volume = disks.resolve(NodeDiskDriver.requireValidHandle(handle));
    if (Files.notExists(volume)) {
      Entry entry = find(source, owner);
      if (isMounted(entry)) {
        return false;
      }
      ProjectQuotas.recordProjectHandle(volume, entry.projectHandle());
      Files.move(entry.data(), volume, StandardCopyOption.ATOMIC_MOVE);
      oldestFirst.remove(entry);
      changes.release();
      LOG.info("volume={} event=deleted-volume-restored as={}", source, handle);
    }
    DurableFiles.sync(disks);
    return true;
  }

  /** The error does not reveal whether another namespace has the volume. */
  private Entry find(String handle, VolumeOwner owner) throws IOException {
    Entry entry =
        oldestFirst.reversed().stream()
            .filter(each -> each.handle().equals(handle) && each.belongsTo(owner.namespaceUid()))
            .filter(each -> !isExpired(each))
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "this namespace has no such deleted volume on the node: see 'kontiki ctl"
                        + " claims --deleted'"));
    if (entry.owner().bytes() > owner.bytes()) {
      throw new IOException(
          "the deleted volume is larger: request at least " + entry.owner().size());
    }
    return entry;
  }

  /** A force-deleted pod can outlive its PVC. The source of its bind mount follows the rename. */
  private static boolean isMounted(Entry entry) throws IOException {
    return Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)
        .contains("/" + entry.directory().getFileName() + "/" + DATA);
  }

  /** Lists the volumes of a namespace, or of all if the UID is empty, oldest first. */
  public synchronized List<JsonObject> list(String namespaceUid) {
    return oldestFirst.stream()
        .filter(
            each -> (namespaceUid.isEmpty() || each.belongsTo(namespaceUid)) && !isExpired(each))
        .map(each ->
            each.owner()
                .toJson()
                .put("volume", each.handle())
                .put("deleted", Timestamps.format(each.deleted()))
                .put("expires", Timestamps.format(each.deleted().plus(maxAge))))
        .toList();
  }

  /** Discards a volume of a namespace, or of any if the UID is empty. False if there is none. */
  public synchronized boolean purge(String handle, String namespaceUid) throws IOException {
    boolean found = false;
    for (Entry each : List.copyOf(oldestFirst)) {
      if (each.handle().equals(handle)
          && (namespaceUid.isEmpty() || each.belongsTo(namespaceUid))) {
        discard(each, "purge");
        found = true;
      }
    }
    return found;
  }

  /**
   * Frees space on the file system of a path: deletes what was already discarded, or else the
   * oldest volume.
   *
   * @return false if the store has nothing on that file system
   */
  public boolean freeOldest(Path filesystem) {
    try {
      if (!isOn(filesystem)) {
        return false;
      }
      if (deleteDiscarded()) {
        return true;
      }
      boolean found = discardOldest();
      return deleteDiscarded() || found;
    } catch (IOException failure) {
      // The caller must still be able to free space in other ways.
      LOG.warn("event=deleted-volumes-not-freed error={}", failure.toString());
      return false;
    }
  }

  /** Deletes expired and discarded volumes, then waits until there may be more. */
  public Duration sync() throws InterruptedException {
    try {
      deleteExpired();
      // No eviction signal covers a file system that has only the volumes.
      boolean hasOwnFilesystem = !isEmpty() && !isOn(disks.resolveSibling(""));
      if (hasOwnFilesystem && isNearlyFull() && freeOldest(disks)) {
        return Duration.ZERO;
      }
    } catch (IOException failure) {
      LOG.warn("event=deleted-volumes-not-expired error={}", failure.toString());
    }
    if (changes.tryAcquire((isEmpty() ? IDLE_PERIOD : PERIOD).toSeconds(), TimeUnit.SECONDS)) {
      changes.drainPermits();
    }
    return Duration.ZERO;
  }

  void deleteExpired() throws IOException {
    synchronized (this) {
      for (Entry each : oldestFirst.stream().filter(this::isExpired).toList()) {
        discard(each, "age");
      }
    }
    deleteDiscarded();
  }

  private synchronized boolean isEmpty() {
    return oldestFirst.isEmpty();
  }

  private boolean isExpired(Entry entry) {
    return !maxAge.isPositive() || !clock.instant().isBefore(entry.deleted().plus(maxAge));
  }

  private synchronized boolean discardOldest() throws IOException {
    if (oldestFirst.isEmpty()) {
      return false;
    }
    discard(oldestFirst.getFirst(), "disk-pressure");
    return true;
  }

  private void discard(Entry entry, String reason) throws IOException {
    // An administrator may have moved the data away.
    if (Files.exists(entry.data())) {
      ProjectQuotas.setLimit(entry.data(), entry.projectHandle(), 0);
    }
    boolean existed = Files.deleteIfExists(entry.directory().resolve(RECORD));
    oldestFirst.remove(entry);
    changes.release();
    if (existed) {
      DurableFiles.sync(entry.directory());
    }
    LOG.info("volume={} event=deleted-volume-discarded reason={}", entry.handle(), reason);
  }

  /** Returns whether it has deleted anything, or has waited for another thread to do so. */
  private boolean deleteDiscarded() throws IOException {
    List<Path> discarded;
    synchronized (this) {
      discarded = DirectoryListing.of(disks.resolve(DIRECTORY));
      discarded.removeAll(oldestFirst.stream().map(Entry::directory).collect(Collectors.toSet()));
    }
    boolean deleted = false;
    for (Path each : discarded) {
      try {
        synchronized (deletionLock) {
          TreeDeleter.delete(each);
        }
        deleted = true;
      } catch (IOException failure) {
        LOG.warn("path={} event=leftover-not-deleted error={}", each, failure.toString());
      }
    }
    return deleted;
  }

  private boolean isOn(Path filesystem) throws IOException {
    return Files.exists(disks)
        && Files.getAttribute(disks, "unix:dev").equals(Files.getAttribute(filesystem, "unix:dev"));
  }

  private boolean isNearlyFull() throws IOException {
    FilesystemSpace space = FilesystemSpace.of(disks);
    return space.availableBytes() < space.capacityBytes() / 100 * MIN_FREE_PERCENT
        || space.inodesFree() < space.inodes() / 100 * MIN_FREE_PERCENT;
  }
}
