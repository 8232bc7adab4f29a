package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;

/**
 * A host's operations on large directory trees that containers may be changing. None follows a link
 * or enters a mount. Each throws {@link TimedOutException} after its deadline.
 */
public interface FileTrees {
  /**
   * The state of some trees.
   *
   * @param bytes the size of the files, with their holes, and once for each hard link
   * @param changedBytes the part of that in recently changed files
   * @param longestPath the length in bytes of the longest path, from the name of its root on
   * @param fingerprint differs after any change that advances a ctime
   */
  record Summary(
      long entries,
      long bytes,
      long changedEntries,
      long changedBytes,
      int longestPath,
      long fingerprint) {
    public static final Summary EMPTY = new Summary(0, 0, 0, 0, 0, 0);

    /** Returns the summary of these trees and others. A size that overflows is the maximum. */
    public Summary plus(Summary other) {
      return new Summary(
          entries + other.entries,
          (long) ((double) bytes + other.bytes),
          changedEntries + other.changedEntries,
          (long) ((double) changedBytes + other.changedBytes),
          Math.max(longestPath, other.longestPath),
          fingerprint + other.fingerprint);
    }
  }

  /**
   * The size of a file system, and the part of it that is available.
   *
   * @param totalInodes 0 if it has no fixed number of inodes
   */
  record Space(long totalBytes, long freeBytes, long totalInodes, long freeInodes) {
    public Space(long totalBytes, long freeBytes) {
      this(totalBytes, freeBytes, 0, 0);
    }
  }

  /** A copy of some trees, made in two steps so that the second is short. */
  interface Mirror {
    /** Copies what it can while the trees may still change. */
    void prepare(Deadline deadline) throws IOException;

    /** Completes the copy. It is exact if nothing changes meanwhile. Call it once. */
    void complete(Deadline deadline) throws IOException;

    /**
     * Gives the copies of large, busy files their own blocks, after {@link #complete}. For as long
     * as a block is shared, a write to it fragments the original.
     */
    void unshare(Deadline deadline) throws IOException;

    /**
     * Empties the copy, and repairs the fragmentation of the files that were written while it
     * existed. Otherwise each mirror would leave more extents, which {@link #complete} must list.
     */
    void discardAndDefragment(Deadline deadline) throws IOException;

    /** Returns the directory that has the copies, under the names of their roots. */
    Path directory();
  }

  /** Counts a file as recently changed if its ctime is in the range. */
  Summary summarize(List<Path> roots, TimeRange recent, Deadline deadline) throws IOException;

  /** Advances the ctime of each file whose ctime is in the range. */
  void touchChanged(List<Path> roots, TimeRange recent, Deadline deadline) throws IOException;

  /**
   * Writes a file system's dirty pages to disk. After that, the next write to a mapped page
   * advances its file's ctime; further writes to that page do not.
   */
  void sync(Path path, Deadline deadline) throws IOException;

  Space space(Path path) throws IOException;

  /** Returns whether files in a directory of the caller's can share their blocks, as reflinks. */
  boolean canClone(Path directory) throws IOException;

  /**
   * Starts a copy, which needs 100 bytes of memory for each file.
   *
   * @param work an empty directory on the roots' file system, which the caller deletes
   */
  Mirror mirror(List<Path> roots, Path work) throws IOException;

  /** Gives an empty directory the quota project of a volume, if the file system has quotas. */
  void assignQuota(Path directory, String volumeHandle) throws IOException;

  /** Removes the limit of a volume's quota project, if it has one. */
  void clearQuota(Path volume, String volumeHandle) throws IOException;
}
