package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeWalker;

/** Checksums of a directory tree that do not depend on the order of its entries. */
final class TreeChecksum {
  private static final int BUFFER_BYTES = 1 << 20;

  private TreeChecksum() {}

  /**
   * What the inodes of a tree say.
   *
   * @param checksum differs after any change that advances a ctime
   * @param bytes the disk space of the files, in which hard links share their file's
   */
  record Metadata(long checksum, Instant lastChange, long bytes) {
    private static Metadata of(FileStatus status) {
      Instant changed = status.changed();
      return new Metadata(
          mix(status.inode(), changed.getEpochSecond(), changed.getNano(), status.size()),
          changed,
          status.isRegularFile() ? status.allocatedBytes() / Math.max(1, status.links()) : 0);
    }

    private Metadata plus(Metadata other) {
      Instant later = lastChange.isAfter(other.lastChange) ? lastChange : other.lastChange;
      return new Metadata(checksum + other.checksum, later, bytes + other.bytes);
    }
  }

  static Metadata ofMetadata(Path directory) throws IOException {
    try (PathHandle root = PathHandle.of(directory)) {
      Metadata[] sum = {Metadata.of(root.status())};
      TreeWalker.walk(
          root,
          (_, entry) -> {
            if (Thread.currentThread().isInterrupted()) {
              throw new InterruptedIOException("interrupted while listing " + directory);
            }
            sum[0] = sum[0].plus(Metadata.of(entry.status()));
          });
      return sum[0];
    }
  }

  /** Reads all regular files. The result is the same for a tree and its copy. */
  static long ofContent(Path directory) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    long[] sum = {0};
    try (PathHandle root = PathHandle.of(directory)) {
      TreeWalker.walk(
          root,
          (name, entry) -> sum[0] += entry.status().isRegularFile() ? of(name, entry, buffer) : 0);
    }
    return sum[0];
  }

  private static long of(RawFileNameBytes name, PathHandle file, ByteBuffer buffer)
      throws IOException {
    CRC32C content = new CRC32C();
    try (FileChannel channel = FileChannel.open(file.path())) {
      while (channel.read(buffer.clear()) >= 0) {
        content.update(buffer.flip());
      }
    }
    return mix(name.bytes().hashCode(), file.status().size(), content.getValue());
  }

  private static long mix(long... values) {
    long mixed = 0;
    for (long value : values) {
      mixed = new SplittableRandom(mixed + value).nextLong();
    }
    return mixed;
  }
}
