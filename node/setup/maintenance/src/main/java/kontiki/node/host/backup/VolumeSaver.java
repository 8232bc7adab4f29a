package kontiki.node.host.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.host.backup.Manifest.Consistency;
import kontiki.node.host.backup.NodeTask.VolumeGroup;

/**
 * Copies groups of volumes to their node's repository. A group is first copied while its pods run.
 * If it has changed meanwhile, its pods are paused while only the changes are copied.
 */
final class VolumeSaver {
  private static final int MAX_TIMES_DISK_SIZE = 4;

  private final Path root;
  private final Path timeMarker;
  private final Restic restic;
  private final PodControl pods;
  private final List<String> tags;
  private long addedBytes;

  /**
   * A group's snapshot.
   *
   * @param failures what went wrong although the snapshot was saved
   */
  record Copy(Restic.Saved saved, Consistency consistency, List<String> failures) {}

  /**
   * @param root the directory of the node's volumes
   * @param work a directory for temporary files
   */
  VolumeSaver(Path root, Path work, Restic restic, PodControl pods, List<String> tags) {
    this.root = root;
    this.timeMarker = work.resolve("started");
    this.restic = restic;
    this.pods = pods;
    this.tags = tags;
  }

  long addedBytes() {
    return addedBytes;
  }

  /** Copies some of a group's volumes, or throws if there is no usable copy. */
  Copy save(VolumeGroup group, List<String> handles) throws IOException {
    requirePlausibleSize(root, handles);
    Copy copy;
    List<String> failures = new ArrayList<>();
    try {
      pods.runPreHooks(group);
      copy = copy(group, handles);
    } finally {
      failures.addAll(pods.runPostHooks());
    }
    failures.addAll(copy.failures());
    return new Copy(copy.saved(), copy.consistency(), failures);
  }

  /**
   * Sparse files and hard links cost a tenant no space, but could keep restic reading for years.
   */
  static void requirePlausibleSize(Path root, List<String> handles) throws IOException {
    List<String> du = new ArrayList<>(List.of("du", "--summarize", "--bytes", "--count-links"));
    handles.forEach(handle -> du.add(root.resolve(handle).toString()));
    // du exits with 1 if a file is deleted meanwhile.
    double bytes =
        MonitoredProcess.run(du, 1)
            .lines()
            .map(line -> line.split("\t", 2)[0])
            .mapToDouble(size -> size.matches("\\d+") ? Double.parseDouble(size) : Double.MAX_VALUE)
            .sum();
    if (bytes > MAX_TIMES_DISK_SIZE * (double) Files.getFileStore(root).getTotalSpace()) {
      throw new IOException(
          "its sparse files or hard links add up to more than %d times the disk's size"
              .formatted(MAX_TIMES_DISK_SIZE));
    }
  }

  private Copy copy(VolumeGroup group, List<String> handles) throws IOException {
    Duration limit = Duration.ofSeconds(group.pauseSeconds());
    long start = System.nanoTime();
    Restic.Saved live = copyWhileRunning(handles);
    boolean isChanged = hasChanged(handles);
    if (isChanged && limit.isPositive() && System.nanoTime() - start > limit.toNanos()) {
      // Catch up with the changes during a long copy, so that the pause is short.
      live = copyWhileRunning(handles);
      isChanged = hasChanged(handles);
    }
    if (!isChanged) {
      return complete(live, Consistency.UNCHANGED);
    }
    if (limit.isZero()) {
      boolean hasHook = group.pods().stream().anyMatch(pod -> pod.pre() != null);
      return new Copy(live, hasHook ? Consistency.HOOKS : Consistency.LIVE, List.of());
    }
    Optional<Restic.Saved> paused = copyWhilePaused(group, handles, limit);
    if (paused.isPresent()) {
      return complete(paused.get(), Consistency.PAUSED);
    }
    String failure =
        "no consistent copy within a pause of %d s: raise the pod's annotation backup.kontiki.io/max-pause, set it to 0s, or add a hook"
            .formatted(limit.toSeconds());
    return new Copy(live, Consistency.LIVE, List.of(failure));
  }

  /** A file that could not be read was not merely deleted, if nothing has changed. */
  private static Copy complete(Restic.Saved saved, Consistency consistency) throws IOException {
    if (!saved.readError().isEmpty()) {
      throw new IOException("cannot read all files: " + saved.readError());
    }
    return new Copy(saved, consistency, List.of());
  }

  private Restic.Saved copyWhileRunning(List<String> handles) throws IOException {
    markTime();
    // A write through mmap updates a file's time only if the page was clean.
    MonitoredProcess.run(List.of("sync", "--file-system", root.toString()));
    return backup(handles, MonitoredProcess.NO_TIMEOUT);
  }

  private Optional<Restic.Saved> copyWhilePaused(
      VolumeGroup group, List<String> handles, Duration limit) throws IOException {
    try {
      pods.pause(group, limit);
      markTime();
      Restic.Saved saved = backup(handles, limit);
      return hasChanged(handles) ? Optional.empty() : Optional.of(saved);
    } catch (MonitoredProcess.TimedOutException tooSlow) {
      return Optional.empty();
    } finally {
      pods.resume();
    }
  }

  private Restic.Saved backup(List<String> handles, Duration timeout) throws IOException {
    Restic.Saved saved = restic.backup(root, handles, tags, timeout);
    addedBytes += saved.addedBytes();
    return saved;
  }

  private void markTime() throws IOException {
    Files.deleteIfExists(timeMarker);
    Files.createFile(timeMarker);
  }

  private boolean hasChanged(List<String> handles) throws IOException {
    List<String> find = new ArrayList<>(List.of("find"));
    handles.forEach(handle -> find.add(root.resolve(handle).toString()));
    find.addAll(List.of("-xdev", "-cnewer", timeMarker.toString(), "-printf", "x", "-quit"));
    try {
      return !MonitoredProcess.run(find).isEmpty();
    } catch (MonitoredProcess.FailedException fileVanished) {
      return true;
    }
  }
}
