package kontiki.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.logs.ArchiveEvictionPlanner.ArchivedFile;
import kontiki.node.kubelet.logs.LogCounters.Reason;
import kontiki.node.kubelet.logs.PodLogFiles.Instance;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.LogArchiveSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of the node's container logs, and the archive that keeps their files after they leave a
 * pod's log directory. The files are the only durable state. Thread-safe; changes to one pod's
 * files run one at a time.
 */
public final class ContainerLogStore implements ContainerLogs {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerLogStore.class);

  private final LogDirectories directories;
  private final ArchiveLoadGuard guard;
  private final LogArchiveSettings settings;
  private final InstantSource clock;
  private final Map<String, PodLogFiles> pods = new ConcurrentHashMap<>();
  private final LogCounters counters = new LogCounters();
  private final Semaphore podsWithoutNamespaceUid = new Semaphore(0);

  private ContainerLogStore(PodPaths paths, LogArchiveSettings settings, InstantSource clock) {
    this.directories = new LogDirectories(paths);
    this.guard = new ArchiveLoadGuard(directories);
    this.settings = settings;
    this.clock = clock;
  }

  /** Indexes the existing logs. A pod whose files cannot be read is skipped. */
  public static ContainerLogStore open(
      PodPaths paths, LogArchiveSettings settings, InstantSource clock) throws IOException {
    ContainerLogStore store = new ContainerLogStore(paths, settings, clock);
    store.directories.open();
    store.guard.loading();
    for (String name : store.directories.podNames()) {
      Optional<PodLogMetadata> metadata =
          PodLogFiles.readMetadata(store.directories.archive().resolve(name));
      try {
        if (metadata.isPresent()) {
          store.add(name, metadata.get());
        }
      } catch (IOException unreadable) {
        LOG.warn("directory={} event=logs-not-loaded error={}", name, unreadable.toString());
      }
    }
    store.guard.loaded();
    return store;
  }

  /**
   * Deletes the pod logs and links of a stopped kubelet, and nothing that others put beside them.
   */
  public static void deletePodLogs(PodPaths paths) throws IOException {
    if (Files.notExists(paths.defaultLogRoot())) {
      return;
    }
    for (Path pod : DirectoryListing.of(paths.defaultLogRoot())) {
      new LogDirectories(paths).delete(pod.getFileName().toString());
    }
    new ContainerLogLinks(paths.logRoot()).sync(Map.of());
  }

  private synchronized PodLogFiles add(String name, PodLogMetadata metadata) throws IOException {
    PodLogFiles pod = pods.get(metadata.uid());
    if (pod == null) {
      Path directory = directories.paths().logRoot().resolve(name);
      pod = new PodLogFiles(metadata, directory, directories.archive().resolve(name), clock);
      // First, so that the pod is found again after a crash during the move.
      Files.createDirectories(pod.archive());
      directories.adopt(name);
      pod.load();
      pods.put(metadata.uid(), pod);
    }
    return pod;
  }

  @Override
  public List<ContainerLog> list() {
    List<ContainerLog> logs = new ArrayList<>();
    for (PodLogFiles pod : pods.values()) {
      for (Instance one : pod.logs().keySet()) {
        logs.add(new ContainerLog(pod.metadata(), one.container(), one.restartCount()));
      }
    }
    return logs;
  }

  @Override
  public boolean hasDataAfter(ContainerLog log, LogPosition position) {
    ContainerLogFiles files = files(log);
    return files == null || files.hasDataAfter(position);
  }

  @Override
  public boolean isComplete(ContainerLog log) {
    ContainerLogFiles files = files(log);
    return files == null || files.isComplete();
  }

  @Override
  public LogReader open(ContainerLog log, LogPosition from) {
    ContainerLogFiles files = files(log);
    return new SegmentReader(
        files == null ? ContainerLogFiles.removedAfter(from) : files, from, true);
  }

  @Nullable ContainerLogFiles files(ContainerLog log) {
    PodLogFiles pod = pods.get(log.pod().uid());
    return pod == null ? null : pod.logs().get(new Instance(log.container(), log.restartCount()));
  }

  Collection<PodLogFiles> pods() {
    return pods.values();
  }

  @Nullable PodLogFiles pod(String uid) {
    return pods.get(uid);
  }

  Path logRoot() {
    return directories.paths().logRoot();
  }

  public Path archiveDirectory() {
    return directories.archive();
  }

  /** Returns a semaphore that is released when a pod without a namespace UID gets a log. */
  Semaphore podsWithoutNamespaceUid() {
    return podsWithoutNamespaceUid;
  }

  /** Writes the size of the archive and the bytes that were evicted. */
  public void writeMetrics(MetricsWriter out) {
    out.gauge(
        "kontiki_container_log_archive_bytes",
        "Size of the node's log archive.",
        (double) archiveBytes());
    counters.writeMetrics(out);
  }

  LogCounters counters() {
    return counters;
  }

  /** Prepares the log of a container that is about to be created, and returns its file. */
  public Path prepare(ObjectMeta pod, String container, int restartCount) throws IOException {
    Path directory = directories.paths().logs(pod);
    String name = directory.getFileName().toString();
    boolean prepared = false;
    while (!prepared) {
      PodLogFiles files = add(name, PodLogMetadata.of(pod, ""));
      prepared =
          change(
              files,
              () -> {
                files.save(PodLogMetadata.of(pod, files.metadata().namespaceUid()));
                directories.create(name);
                Files.createDirectories(directory.resolve(PodPaths.element(container)));
                files.log(new Instance(container, restartCount)).starting();
                if (files.metadata().namespaceUid().isEmpty()) {
                  podsWithoutNamespaceUid.release();
                }
              });
    }
    return directory.resolve(PodPaths.logFile(container, restartCount));
  }

  /** Records a pod's current labels and owner, if it has logs. */
  void update(ObjectMeta pod) throws IOException {
    Path directory = directories.paths().logs(pod);
    PodLogFiles known = pods.get(pod.getUid());
    if (known != null || Files.exists(directory)) {
      PodLogFiles files = add(directory.getFileName().toString(), PodLogMetadata.of(pod, ""));
      change(files, () -> files.save(PodLogMetadata.of(pod, files.metadata().namespaceUid())));
    }
  }

  /** Records the UID of a pod's namespace. */
  public void setNamespaceUid(String podUid, String namespaceUid) throws IOException {
    PodLogFiles pod = pods.get(podUid);
    if (pod != null) {
      change(pod, () -> pod.save(pod.metadata().withNamespaceUid(namespaceUid)));
    }
  }

  /** Runs a change under the pod's lock. Returns false if the pod has left the index. */
  boolean change(PodLogFiles pod, IoAction change) throws IOException {
    pod.lock.lock();
    try {
      boolean indexed = pod.equals(pods.get(pod.metadata().uid()));
      if (indexed) {
        change.run();
      }
      return indexed;
    } finally {
      pod.lock.unlock();
    }
  }

  /** Archives the logs of a pod whose containers were removed, and deletes its log directory. */
  public void archivePod(String uid) throws IOException {
    PodLogFiles pod = pods.get(uid);
    if (pod != null) {
      change(
          pod,
          () -> {
            for (ContainerLogFiles log : pod.logs().values()) {
              archiveAll(pod, log);
            }
            directories.delete(pod.directory().getFileName().toString());
            removeIfEmpty(pod);
          });
    }
  }

  /** Returns the size of a pod's logs that are not in the archive. */
  public long podDirectoryBytes(String uid) {
    PodLogFiles pod = pods.get(uid);
    long bytes = 0;
    for (ContainerLogFiles log : pod == null ? List.<ContainerLogFiles>of() : pod.logs().values()) {
      bytes += log.end().offset();
      bytes +=
          log.segments().stream()
              .filter(one -> !log.isArchived(one))
              .mapToLong(LogSegment::bytes)
              .sum();
    }
    return bytes;
  }

  /** Returns the UIDs of the pods that have a log directory. */
  public List<String> podsWithDirectory() {
    return pods.values().stream()
        .filter(pod -> pod.logs().isEmpty() || pod.hasLiveLogs() || Files.exists(pod.directory()))
        .map(pod -> pod.metadata().uid())
        .toList();
  }

  /** Archives the log of a container that was removed. The caller holds the pod's lock. */
  void archiveAll(PodLogFiles pod, ContainerLogFiles log) throws IOException {
    if (log.isLive()) {
      log.rotate(() -> {});
      for (LogSegment segment : log.segments()) {
        archive(pod, log, segment);
      }
      log.released();
    }
  }

  /** Takes a segment out of the pod's log directory. The caller holds the pod's lock. */
  void archive(PodLogFiles pod, ContainerLogFiles log, LogSegment segment) throws IOException {
    if (log.isArchived(segment)) {
      return;
    }
    if (!settings.isEnabled()) {
      log.delete(segment);
      return;
    }
    try {
      pod.syncMetadata();
      log.archive(segment);
    } catch (IOException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      // The usual cause is a full disk, which must not keep a deleted pod's files on it.
      LOG.warn("path={} event=log-not-archived error={}", segment.file(), failure.toString());
      delete(log, segment, Reason.ERROR);
    }
  }

  /** Deletes a segment and counts it. The caller holds the pod's lock. */
  void delete(ContainerLogFiles log, LogSegment segment, Reason reason) throws IOException {
    if (log.delete(segment)) {
      counters.evicted(reason, segment.bytes());
    }
  }

  /** Drops logs that have no files, and the pod with its last one. The caller holds its lock. */
  void removeIfEmpty(PodLogFiles pod) throws IOException {
    pod.logs().values().removeIf(ContainerLogFiles::isEmpty);
    if (pod.logs().isEmpty() && Files.notExists(pod.directory())) {
      TreeDeleter.delete(pod.archive());
      pods.remove(pod.metadata().uid());
    }
  }

  /** Evicts the archived files that are too old, then those that exceed the size budget. */
  public void enforceBudget() throws IOException {
    for (PodLogFiles pod : pods.values()) {
      if (pod.logs().values().stream().anyMatch(ContainerLogFiles::isEmpty)) {
        change(pod, () -> removeIfEmpty(pod));
      }
    }
    Instant oldest = clock.instant().minus(settings.maxAge());
    guard.deleteSetAside(oldest);
    evict(archivedFiles(file -> file.last().isBefore(oldest)), Reason.AGE);
    long maxBytes = settings.isEnabled() ? settings.maxBytes() : 0;
    evict(ArchiveEvictionPlanner.overBudget(archivedFiles(_ -> true), maxBytes), Reason.SIZE);
  }

  /** Evicts about half of the archive, and returns false if nothing could be evicted. */
  public boolean shrinkArchive() {
    long before = archiveBytes();
    try {
      if (guard.deleteSetAside(Instant.MAX)) {
        return true;
      }
      evict(
          ArchiveEvictionPlanner.overBudget(archivedFiles(_ -> true), before / 2),
          Reason.DISK_PRESSURE);
    } catch (IOException failure) {
      LOG.warn("event=log-archive-not-reduced error={}", failure.toString());
    }
    return archiveBytes() < before;
  }

  /** Returns the size of the archived files. */
  long archiveBytes() {
    return archivedFiles(_ -> true).stream().mapToLong(file -> file.segment().bytes()).sum();
  }

  private List<ArchivedFile> archivedFiles(Predicate<ArchivedFile> filter) {
    List<ArchivedFile> files = new ArrayList<>();
    for (PodLogFiles pod : pods.values()) {
      for (ContainerLogFiles log : pod.logs().values()) {
        for (LogSegment segment : log.segments()) {
          TimeRange times = segment.times();
          if (times != null && log.isArchived(segment)) {
            files.add(new ArchivedFile(pod.metadata(), log, segment, times.last()));
          }
        }
      }
    }
    files.removeIf(filter.negate());
    return files;
  }

  private void evict(List<ArchivedFile> files, Reason reason) throws IOException {
    for (ArchivedFile file : files) {
      PodLogFiles pod = pods.get(file.pod().uid());
      if (pod != null) {
        change(
            pod,
            () -> {
              if (file.segment().number() == file.log().currentNumber() - 1) {
                file.log().recordLastNumber();
              }
              delete(file.log(), file.segment(), reason);
              removeIfEmpty(pod);
            });
      }
    }
  }
}
