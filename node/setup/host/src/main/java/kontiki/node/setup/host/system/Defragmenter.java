package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.FileExtents;
import kontiki.node.kubelet.files.FileExtents.Extent;
import kontiki.node.kubelet.files.PathHandle;

/**
 * Joins the small extents of files that may be written meanwhile, on a file system with reflinks.
 * Not thread-safe.
 *
 * <p>It copies each fragmented range to new blocks, and then asks the kernel to deduplicate the
 * two. The kernel does that only if they are still equal, so no write is lost, and a file's content
 * and times never change. Holes stay, and so do blocks that a file shares with a clone.
 */
final class Defragmenter {
  /** Writes to a file wait while this much of it is compared. */
  static final int RANGE_BYTES = 1 << 20;

  /** A range with more extents is rewritten. */
  static final int MAX_EXTENTS_PER_RANGE = 2;

  private static final int ATTEMPTS = 3;

  private final Path scratch;
  private final long blockBytes;
  private final Deadline deadline;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(RANGE_BYTES);

  /**
   * @param scratch a file to use, on the same file system
   */
  Defragmenter(Path scratch, Deadline deadline) throws IOException {
    this.scratch = scratch;
    this.blockBytes = Files.getFileStore(scratch.resolveSibling("")).getBlockSize();
    this.deadline = deadline;
  }

  /** The file must be open for reading. */
  void defragment(PathHandle file) throws IOException {
    FileExtents extents = new FileExtents(file);
    long start = 0;
    long end = 0;
    int count = 0;
    for (Extent extent = extents.next(); extent != null; extent = extents.next()) {
      if (extent.isShared() || extent.address() == FileExtents.UNKNOWN_ADDRESS) {
        continue;
      }
      for (long at = extent.start(); at < extent.end(); at = end) {
        if (at != end || at % RANGE_BYTES == 0) {
          rewriteIfFragmented(file, start, end, count);
          start = at;
          count = 0;
        }
        end = Math.min(extent.end(), at - at % RANGE_BYTES + RANGE_BYTES);
        count++;
      }
    }
    rewriteIfFragmented(file, start, end, count);
  }

  private void rewriteIfFragmented(PathHandle file, long start, long end, int extents)
      throws IOException {
    // A range that differs each time is tried again after the next backup.
    for (int attempt = 0; extents > MAX_EXTENTS_PER_RANGE && attempt < ATTEMPTS; attempt++) {
      deadline.check("defragmenting the files");
      if (rewrite(file, start, (int) (end - start), extents)) {
        return;
      }
    }
  }

  /** Returns false if the range has changed meanwhile. */
  private boolean rewrite(PathHandle file, long start, int length, int extents) throws IOException {
    try (FileChannel in = FileChannel.open(file.path());
        FileChannel out =
            FileChannel.open(scratch, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      try {
        FileCopier.write(out, start, FileCopier.read(in, start, start + length, buffer));
        // The last block of a file can be incomplete, and only whole blocks are shared.
        long copied = Math.max(0, out.size() - start);
        long whole = copied - copied % blockBytes;
        return whole == 0 || replace(file, start, whole, extents);
      } finally {
        // While the blocks are shared, each write to them would fragment the file again.
        out.truncate(0);
      }
    }
  }

  private boolean replace(PathHandle file, long start, long length, int extents)
      throws IOException {
    try (PathHandle copy = PathHandle.openForReading(scratch)) {
      // This also writes the copy to disk, which must not happen while the file is locked.
      FileExtents list = new FileExtents(copy);
      int count = 0;
      while (list.next() != null) {
        count++;
      }
      return count >= extents || copy.shareEqualRangeWith(file, start, length);
    } catch (IOException failed) {
      // The kernel refuses a range that is beyond the end of the file.
      if (Files.size(file.path()) >= start + length) {
        throw failed;
      }
      return false;
    }
  }
}
