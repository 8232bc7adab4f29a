package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.SystemCall;

/**
 * Copies a volume, and accepts the copy only if the source did not change meanwhile. The copy then
 * has a state that the source really had. No pod is paused. Thread-safe.
 */
final class VolumeCloner {
  /** After this many discarded copies, further attempts would probably only load the disk. */
  static final int MAX_DISCARDED_COPIES = 3;

  /** A second change within this time can leave a ctime as it is, on some file systems. */
  private static final Duration TIMESTAMP_RESOLUTION = Duration.ofMillis(1100);

  /** The number of discarded copies, by the handle of the clone. */
  private final Map<String, Integer> discarded = new ConcurrentHashMap<>();

  /** Copies the content of a directory into an empty one. */
  interface Copier {
    void copy(Path source, Path target) throws IOException;
  }

  private final Copier copier;

  VolumeCloner(Copier copier) {
    this.copier = copier;
  }

  /**
   * Fills an empty directory, which the caller deletes if this throws.
   *
   * @param handle the handle of the clone
   * @throws IOException also if a pod writes to the source; the caller tries again later
   */
  void copy(Path source, Path target, String handle) throws IOException {
    if (discarded.getOrDefault(handle, 0) >= MAX_DISCARDED_COPIES && isMounted(source)) {
      throw new IOException(
          "the source changed during each of %d copies, so the clone waits until no pod uses it"
              .formatted(MAX_DISCARDED_COPIES));
    }
    TreeChecksum.Metadata before = TreeChecksum.ofMetadata(source);
    // A copy that fills the disk would cost the node its deleted volumes, and then its pods.
    if (before.bytes() > target.toFile().getUsableSpace()) {
      throw new IOException(
          "the node's disk has no space for the %s bytes of the source".formatted(before.bytes()));
    }
    makeChangesVisible(source, before.lastChange());
    if (before.checksum() != TreeChecksum.ofMetadata(source).checksum()) {
      throw busy();
    }
    if (!copyUnchanged(source, target, before)) {
      discarded.merge(handle, 1, Integer::sum);
      throw busy();
    }
    forget(handle);
  }

  void forget(String handle) {
    discarded.remove(handle);
  }

  /**
   * The content is compared too, because no ctime shows a write that was already in progress, or a
   * write to a mapped file on tmpfs.
   */
  private boolean copyUnchanged(Path source, Path target, TreeChecksum.Metadata before)
      throws IOException {
    copier.copy(source, target);
    return TreeChecksum.ofContent(target) == TreeChecksum.ofContent(source)
        && before.checksum() == TreeChecksum.ofMetadata(source).checksum();
  }

  /**
   * After this, each change advances a ctime. A write to a mapped page does that only if the page
   * is clean, so the dirty pages are written to disk.
   */
  private static void makeChangesVisible(Path source, Instant lastChange) throws IOException {
    if (lastChange.isAfter(Instant.now().minus(TIMESTAMP_RESOLUTION))) {
      try {
        Thread.sleep(TIMESTAMP_RESOLUTION);
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the clone was cancelled");
      }
    }
    try (PathHandle directory = PathHandle.openForReading(source)) {
      SystemCall.SYNCFS.call(directory.descriptor());
    }
  }

  /** A pod's mount point is in a directory that is named after the PV. */
  private static boolean isMounted(Path volume) throws IOException {
    String element = "/" + volume.getFileName() + "/";
    return MountTable.read(MountTable.SELF_MOUNTINFO).stream()
        .anyMatch(mount -> mount.point().bytes().contains(element));
  }

  private static IOException busy() {
    return new IOException(
        "a pod is writing to the source, so a copy would not be consistent. The clone waits until"
            + " the writes stop: stop the pods that use the source PVC");
  }
}
