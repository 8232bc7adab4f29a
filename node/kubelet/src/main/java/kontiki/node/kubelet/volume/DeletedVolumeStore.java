package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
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
import kontiki.node.kubelet.volume.KeptVolume.Deleted;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the directories of deleted PVCs, and the {@linkplain ReplacedVolume data that restores have
 * replaced}, for a time, so that their namespaces can get them back.
 *
 * <p>The entry of a deleted PVC is a directory with a record and the data. It is valid only while
 * it has both, so one rename or unlink adds, restores or discards it, and a crash leaves nothing to
 * repair. {@link #sync} deletes the files of all other entries.
 *
 * <p>Thread-safe. The monitor orders those renames and unlinks. It is never held while a tree is
 * deleted, and is never taken while {@code deletionLock} is held.
 */
public final class DeletedVolumeStore {
  /**
   * A kubelet without this feature deletes {@code .gone-*}, so a rollback leaves no data behind.
   */
  public static final String DIRECTORY = ".gone-kept";

  static final int MAX_PER_NAMESPACE = 32;
  static final int MAX_PER_NODE = 512;

  /** The default of the eviction threshold {@code nodefs.available}. */
  static final int MIN_FREE_PERCENT = 10;

  private static final Duration PERIOD = Duration.ofSeconds(10);

  /** A restore adds replaced data without notifying the kubelet. */
  private static final Duration IDLE_PERIOD = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(DeletedVolumeStore.class);

  private final Path disks;
  private final Duration maxAge;
  private final InstantSource clock;
  private final List<Deleted> oldestFirst = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  private final Object deletionLock = new Object();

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
      if (Files.exists(each.resolve(Deleted.RECORD)) && Files.exists(each.resolve(Deleted.DATA))) {
        try {
          store.oldestFirst.add(Deleted.read(each));
        } catch (TreeSyntaxException damaged) {
          LOG.warn("path={} event=deleted-volume-damaged error={}", each, damaged.toString());
        }
      }
    }
    store.oldestFirst.sort(Comparator.comparing(Deleted::time));
    ReplacedVolume.recover(disks);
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
    if (add(volume, handle, ProjectQuotas.projectHandle(volume, handle), owner, false)) {
      enforceLimits(owner.namespaceUid(), quotaBytes);
    }
  }

  /**
   * Like {@link #keep}, for the old copy of a moved volume. No limit applies to it, so that it does
   * not push out the only copy of a deleted PVC.
   */
  public synchronized void keepMoved(MoveDirectory copy, VolumeOwner owner) throws IOException {
    String project = ProjectQuotas.projectHandle(copy.volume(), copy.handle());
    var _ = add(copy.path(), copy.ownHandle(), project, owner, true);
  }

  /** Returns whether it has taken the directory. */
  private boolean add(
      Path volume, String handle, String projectHandle, VolumeOwner owner, boolean hasMoved)
      throws IOException {
    if (!maxAge.isPositive() || Files.notExists(volume)) {
      return false;
    }
    changes.release();
    Deleted entry;
    try {
      Path parent = Files.createDirectories(disks.resolve(DIRECTORY));
      entry =
          new Deleted(
              Files.createTempDirectory(parent, handle + "-"),
              handle,
              projectHandle,
              owner,
              clock.instant(),
              hasMoved);
      entry.write();
      DurableFiles.sync(parent);
      DurableFiles.sync(disks);
      Files.move(volume, entry.data(), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      if (!isNearlyFull()) {
        throw failure;
      }
      LOG.warn("volume={} event=deleted-volume-not-kept error={}", handle, failure.toString());
      return false;
    }
    oldestFirst.add(entry);
    DurableFiles.sync(entry.directory());
    DurableFiles.sync(disks);
    LOG.info("volume={} event=deleted-volume-kept path={}", handle, entry.data());
    return true;
  }

  private void enforceLimits(String namespaceUid, long quotaBytes) throws IOException {
    List<Deleted> limited = oldestFirst.stream().filter(each -> !each.hasMoved()).toList();
    List<Deleted> newestFirst =
        limited.reversed().stream().filter(each -> each.belongsTo(namespaceUid)).toList();
    long bytesLeft = quotaBytes;
    for (int i = 0; i < newestFirst.size(); i++) {
      bytesLeft = Math.max(-1, bytesLeft - newestFirst.get(i).owner().bytes());
      if (i >= MAX_PER_NAMESPACE || (i > 0 && bytesLeft < 0)) {
        discard(newestFirst.get(i), "namespace-limit");
      }
    }
    List<FairShare.Item<Deleted>> items =
        limited.stream()
            .filter(oldestFirst::contains)
            .map(each -> new FairShare.Item<>(each, each.owner().namespaceUid(), 1))
            .toList();
    for (Deleted each : FairShare.overBudget(items, MAX_PER_NODE)) {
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
      KeptVolume entry = find(source, owner);
      // A force-deleted pod can outlive its PVC.
      if (entry.isMounted()) {
        return false;
      }
      ProjectQuotas.recordProjectHandle(volume, entry.projectHandle());
      Files.move(entry.data(), volume, StandardCopyOption.ATOMIC_MOVE);
      switch (entry) {
        case Deleted deleted -> oldestFirst.remove(deleted);
        case ReplacedVolume replaced -> {
          DurableFiles.sync(disks);
          Files.deleteIfExists(replaced.recordFile());
        }
      }
      changes.release();
      LOG.info("volume={} event=deleted-volume-restored as={}", source, handle);
    }
    DurableFiles.sync(disks);
    return true;
  }

  /** The error does not reveal whether another namespace has the volume. */
  private KeptVolume find(String handle, VolumeOwner owner) throws IOException {
    KeptVolume entry =
        current().reversed().stream()
            .filter(each -> each.handle().equals(handle) && each.belongsTo(owner.namespaceUid()))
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

  /**
   * Gives replaced data back to its volume, and keeps the volume's current data in the same way.
   * Pods that have the volume mounted go on with the data that they have.
   *
   * @return false if there is no such replaced data
   */
  public synchronized boolean undo(String handle) throws IOException {
    List<KeptVolume> all = current();
    for (KeptVolume each : all) {
      if (each instanceof ReplacedVolume old && old.handle().equals(handle)) {
        // The newest entry must be this one, even if the clock was set back.
        Instant now = Collections.max(List.of(clock.instant(), all.getLast().time().plusMillis(1)));
        var cause = new ReplacedVolume.Cause(true, maxAge.isPositive());
        old.swapWith(new ReplacedVolume(old.volume(), now, old.owner(), cause));
        changes.release();
        LOG.info("volume={} event=replaced-volume-restored as={}", handle, old.replaces());
        return true;
      }
    }
    return false;
  }

  /** Returns all entries, oldest first. */
  private List<KeptVolume> all() throws IOException {
    List<KeptVolume> all = new ArrayList<>(oldestFirst);
    all.addAll(ReplacedVolume.list(disks));
    all.sort(Comparator.comparing(KeptVolume::time));
    return all;
  }

  /** Returns the entries that have not expired, oldest first. */
  private List<KeptVolume> current() throws IOException {
    List<KeptVolume> current = new ArrayList<>();
    for (KeptVolume each : all()) {
      if (!isExpired(each)) {
        current.add(each);
      }
    }
    return current;
  }

  /**
   * Lists the volumes of a namespace, or of all if the UID is empty, oldest first. Replaced data
   * without an owner is always included, because only the API server knows whose volume it was.
   */
  public synchronized List<JsonObject> list(String namespaceUid) throws IOException {
    List<JsonObject> items = new ArrayList<>();
    for (KeptVolume each : current()) {
      boolean hasNoOwner = each instanceof ReplacedVolume && each.owner().namespaceUid().isEmpty();
      if (namespaceUid.isEmpty() || each.belongsTo(namespaceUid) || hasNoOwner) {
        items.add(each.describe(maxAge));
      }
    }
    return items;
  }

  /** Discards a volume of a namespace, or of any if the UID is empty. False if there is none. */
  public synchronized boolean purge(String handle, String namespaceUid) throws IOException {
    boolean found = false;
    for (KeptVolume each : all()) {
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
   * oldest volume. The old copies of moved volumes go before all others.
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

  /**
   * Deletes expired and discarded volumes, then waits until there may be more.
   *
   * @param rootDir the kubelet's directory
   */
  public Duration sync(Path rootDir) throws InterruptedException {
    boolean isIdle = false;
    try {
      deleteExpired();
      isIdle = isEmpty();
      // No eviction signal covers a file system that has only the volumes.
      boolean hasOwnFilesystem = !isIdle && !isOn(rootDir);
      if (hasOwnFilesystem && isNearlyFull() && freeOldest(disks)) {
        return Duration.ZERO;
      }
    } catch (IOException failure) {
      LOG.warn("event=deleted-volumes-not-expired error={}", failure.toString());
    }
    if (changes.tryAcquire((isIdle ? IDLE_PERIOD : PERIOD).toSeconds(), TimeUnit.SECONDS)) {
      changes.drainPermits();
    }
    return Duration.ZERO;
  }

  void deleteExpired() throws IOException {
    synchronized (this) {
      for (KeptVolume each : all()) {
        if (isExpired(each)) {
          discard(each, "age");
        }
      }
    }
    deleteDiscarded();
  }

  /** Returns whether the node keeps no data. After an error it returns false, the safer result. */
  public synchronized boolean isEmpty() {
    try {
      return all().isEmpty();
    } catch (IOException failure) {
      LOG.warn("event=deleted-volumes-not-listed error={}", failure.toString());
      return false;
    }
  }

  private boolean isExpired(KeptVolume entry) throws IOException {
    return (!maxAge.isPositive() || !clock.instant().isBefore(entry.time().plus(maxAge)))
        && !entry.needsPurge();
  }

  private synchronized boolean discardOldest() throws IOException {
    List<KeptVolume> movedFirst = all();
    movedFirst.sort(Comparator.comparing(each -> !each.hasMoved()));
    for (KeptVolume each : movedFirst) {
      if (!each.needsPurge()) {
        discard(each, "disk-pressure");
        return true;
      }
    }
    return false;
  }

  private void discard(KeptVolume entry, String reason) throws IOException {
    // An administrator may have moved the data away.
    if (Files.exists(entry.data())) {
      ProjectQuotas.setLimit(entry.data(), entry.projectHandle(), 0);
    }
    switch (entry) {
      case Deleted deleted -> {
        boolean existed = Files.deleteIfExists(deleted.directory().resolve(Deleted.RECORD));
        oldestFirst.remove(deleted);
        if (existed) {
          DurableFiles.sync(deleted.directory());
        }
      }
      case ReplacedVolume replaced -> replaced.discard();
    }
    changes.release();
    LOG.info("volume={} event=deleted-volume-discarded reason={}", entry.handle(), reason);
  }

  /** Returns whether it has deleted anything, or has waited for another thread to do so. */
  private boolean deleteDiscarded() throws IOException {
    List<Path> discarded;
    synchronized (this) {
      discarded = DirectoryListing.of(disks.resolve(DIRECTORY));
      discarded.removeAll(oldestFirst.stream().map(Deleted::directory).collect(Collectors.toSet()));
      discarded.addAll(ReplacedVolume.listDiscarded(disks));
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
    return Files.exists(disks) && isOnSameFilesystem(disks, filesystem);
  }

  public static boolean isOnSameFilesystem(Path one, Path other) throws IOException {
    return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
  }

  private boolean isNearlyFull() throws IOException {
    FilesystemSpace space = FilesystemSpace.of(disks);
    return space.availableBytes() < space.capacityBytes() / 100 * MIN_FREE_PERCENT
        || space.inodesFree() < space.inodes() / 100 * MIN_FREE_PERCENT;
  }
}
