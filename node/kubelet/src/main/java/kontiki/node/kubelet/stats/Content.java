package kontiki.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Predicate;
import kontiki.node.kubelet.files.FileName;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.OpenPath;
import kontiki.node.kubelet.files.TreeWalk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disk space and inodes that a directory tree uses. */
record Content(long bytes, long inodes) {
  static final Content NONE = new Content(0, 0);
  private static final Logger LOG = LoggerFactory.getLogger(Content.class);

  Content plus(Content other) {
    return new Content(bytes + other.bytes, inodes + other.inodes);
  }

  Content max(Content other) {
    return new Content(Math.max(bytes, other.bytes), Math.max(inodes, other.inodes));
  }

  /**
   * Measures a file or a directory tree. Files that are deleted concurrently are skipped. A tree
   * that is too deep to walk is assumed to fill its file system, so that it cannot evade a limit.
   */
  static Content of(Path path) {
    return of(path, _ -> true);
  }

  /**
   * Measures a tree, passing the running total to the predicate after each entry. Stops when the
   * predicate returns false.
   */
  static Content of(Path path, Predicate<Content> continues) {
    Counter counter = new Counter(continues);
    try (OpenPath root = OpenPath.of(path)) {
      counter.add(root.status());
      if (root.status().isDirectory()) {
        TreeWalk.walk(root, counter);
      }
    } catch (NoSuchFileException gone) {
      return NONE;
    } catch (TreeWalk.TooDeepException tooDeep) {
      Disk disk = Disk.of(path, Instant.EPOCH);
      return new Content(disk.capacityBytes(), Math.max(counter.inodes, disk.inodes()));
    } catch (StoppedException stopped) {
      return new Content(counter.bytes, counter.inodes);
    } catch (IOException unreadable) {
      LOG.warn("path={} event=usage-incomplete error={}", path, unreadable.toString());
    }
    return new Content(counter.bytes, counter.inodes);
  }

  private static final class StoppedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private static final class Counter implements TreeWalk.Visitor {
    private final Predicate<Content> continues;
    private long bytes;
    private long inodes;

    Counter(Predicate<Content> continues) {
      this.continues = continues;
    }

    @Override
    public void visit(FileName name, OpenPath entry) throws StoppedException {
      add(entry.status());
      if (!continues.test(new Content(bytes, inodes))) {
        throw new StoppedException();
      }
    }

    /**
     * Each hard link counts for its share of the file, so that visited inodes need not be tracked.
     */
    void add(FileStatus status) {
      int names = status.isDirectory() ? 1 : Math.max(1, status.links());
      bytes += Math.ceilDiv(status.allocatedBytes(), names);
      inodes++;
    }
  }
}
