package kontiki.node.kubelet.move;

import com.google.common.hash.Hashing;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeWalker;

/**
 * Finds the files that may have changed since the last pass, and makes rsync compare them.
 *
 * <p>rsync skips a file whose size and modification time are equal on both nodes. That misses a
 * write through {@code mmap}, a program that sets the time back, and two files that swap names.
 * Comparing all contents would stop a pod for as long as it takes to read its whole volume. So
 * before each pass, the old node lists a version of each file: a hash of its path, inode and ctime.
 * The new node changes the modification time of its copy of each file, unless the version is the
 * same as before the previous pass. An instance belongs to one copy, and is not thread-safe.
 */
final class FileVersions {
  /** Bounds the memory at 32 MB. Further files are compared in every pass. */
  private static final int MAX_FILES = 1_000_000;

  /** A write sets the ctime when it begins, so a recent one may still be changing the file. */
  static final Duration SETTLING_TIME = Duration.ofMinutes(1);

  /** No file has this time by chance. */
  private static final FileTime OUTDATED =
      FileTime.from(Instant.parse("1971-03-04T05:06:07.891011121Z"));

  /** Sorted. */
  private long[] previous = new long[0];

  /** The disk space and the inodes of a tree, and whether any of its files is sparse. */
  record Size(long bytes, long inodes, boolean hasHoles) {}

  /** What the old node has listed. */
  static final class Listing {
    final Size size;

    /** Sorted, like the hashes of the paths. */
    private final long[] versions;

    private final long[] unchangedPaths;

    private Listing(Size size, long[] versions, long[] unchangedPaths) {
      this.size = size;
      this.versions = versions;
      this.unchangedPaths = unchangedPaths;
    }
  }

  private interface FileVisitor {
    void visit(long pathHash, RawFileNameBytes name, PathHandle parent, PathHandle file)
        throws IOException;
  }

  /**
   * Lists a volume on the old node. The caller must first sync it to disk, because only a write to
   * a clean mapped page advances the ctime.
   *
   * @param bootId is part of each version, because a power cut can bring back an earlier ctime
   * @param settledBefore files that have changed since then get no version
   */
  static void write(Path volume, String bootId, Instant settledBefore, DataOutputStream out)
      throws IOException {
    // On tmpfs, a write to a mapped page never advances the ctime.
    boolean isReliable = !Files.getFileStore(volume).type().equals("tmpfs");
    int[] listed = {0};
    Size size =
        walk(
            volume,
            (path, _, _, file) -> {
              FileStatus status = file.status();
              if (isReliable && status.changed().isBefore(settledBefore) && listed[0] < MAX_FILES) {
                listed[0]++;
                out.writeBoolean(true);
                out.writeLong(path);
                out.writeLong(version(path, bootId, status));
              }
            });
    out.writeBoolean(false);
    out.writeLong(size.bytes());
    out.writeLong(size.inodes());
    out.writeBoolean(size.hasHoles());
    out.flush();
  }

  private static long version(long path, String bootId, FileStatus status) {
    Instant changed = status.changed();
    return Hashing.sipHash24()
        .newHasher()
        .putLong(path)
        .putUnencodedChars(bootId)
        .putLong(status.inode())
        .putLong(status.size())
        .putLong(changed.getEpochSecond())
        .putInt(changed.getNano())
        .hash()
        .asLong();
  }

  /** Reads on the new node what {@link #write} has written. */
  Listing read(DataInputStream in) throws IOException {
    LongStream.Builder versions = LongStream.builder();
    LongStream.Builder unchanged = LongStream.builder();
    for (int count = 0; in.readBoolean(); count++) {
      if (count == MAX_FILES) {
        throw new IOException("the old node has listed too many files");
      }
      long path = in.readLong();
      long version = in.readLong();
      versions.add(version);
      if (Arrays.binarySearch(previous, version) >= 0) {
        unchanged.add(path);
      }
    }
    return new Listing(
        new Size(in.readLong(), in.readLong(), in.readBoolean()),
        versions.build().sorted().toArray(),
        unchanged.build().sorted().toArray());
  }

  /** Makes rsync compare the files of a copy that may have changed, and returns the copy's size. */
  Size markOutdated(Path copy, Listing listing) throws IOException {
    Size size =
        walk(
            copy,
            (path, name, parent, file) -> {
              if (Arrays.binarySearch(listing.unchangedPaths, path) >= 0) {
                return;
              } else if (file.status().links() > 1) {
                // rsync would write through a link that the volume may no longer have.
                Files.delete(parent.entry(name));
              } else {
                Files.setLastModifiedTime(file.path(), OUTDATED);
              }
            });
    previous = listing.versions;
    return size;
  }

  /** Visits the regular files. */
  private static Size walk(Path directory, FileVisitor files) throws IOException {
    try (PathHandle root = PathHandle.of(directory);
        Walk walk = new Walk(root.duplicate(), files)) {
      TreeWalker.walk(root, walk);
      return new Size(walk.bytes, walk.inodes, walk.hasHoles);
    }
  }

  private static final class Walk implements TreeWalker.Visitor, Closeable {
    private final FileVisitor files;
    private final Deque<Long> pathHashes = new ArrayDeque<>(List.of(0L));
    private PathHandle parent;
    private long bytes;
    private long inodes;
    private boolean hasHoles;

    Walk(PathHandle root, FileVisitor files) {
      this.parent = root;
      this.files = files;
    }

    @Override
    public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the pass was cancelled");
      }
      FileStatus status = entry.status();
      bytes += status.allocatedBytes() / (status.isDirectory() ? 1 : Math.max(1, status.links()));
      inodes++;
      long path =
          Hashing.sipHash24()
              .newHasher()
              .putLong(pathHashes.getLast())
              .putUnencodedChars(name.bytes())
              .hash()
              .asLong();
      if (status.isDirectory()) {
        pathHashes.addLast(path);
        enter(entry.duplicate());
      } else if (status.isRegularFile()) {
        hasHoles |= status.allocatedBytes() < status.size();
        files.visit(path, name, parent, entry);
      }
    }

    @Override
    public void leave(PathHandle directory) throws IOException {
      pathHashes.removeLast();
      if (!pathHashes.isEmpty()) {
        enter(directory.parent());
      }
    }

    @Override
    public void moved() throws IOException {
      throw new IOException("a directory was moved while the volume was being listed");
    }

    private void enter(PathHandle next) throws IOException {
      PathHandle previous = parent;
      parent = next;
      previous.close();
    }

    @Override
    public void close() throws IOException {
      parent.close();
    }
  }
}
