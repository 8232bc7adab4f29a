package kontiki.node.kubelet.files;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disk space and inodes that a directory tree uses. */
public record DiskUsage(long bytes, long inodes) {
  public static final DiskUsage NONE = new DiskUsage(0, 0);
  private static final Logger LOG = LoggerFactory.getLogger(DiskUsage.class);

  public DiskUsage plus(DiskUsage other) {
    return new DiskUsage(bytes + other.bytes, inodes + other.inodes);
  }

  public DiskUsage max(DiskUsage other) {
    return new DiskUsage(Math.max(bytes, other.bytes), Math.max(inodes, other.inodes));
  }

  /**
   * Measures a file or a directory tree. Files that are deleted concurrently are skipped. A tree
   * that is too deep to walk is assumed to fill its file system, so that it cannot evade a limit.
   */
  public static DiskUsage of(Path path) {
    return of(path, _ -> true);
  }

  /** Measures a tree while the predicate accepts the running total after each entry. */
  public static DiskUsage of(Path path, Predicate<DiskUsage> shouldContinue) {
    Counter counter = new Counter(shouldContinue);
    try (PathHandle root = PathHandle.of(path)) {
      counter.add(root.status());
      if (root.status().isDirectory()) {
        TreeWalker.walk(root, counter);
      }
    } catch (NoSuchFileException missing) {
      return NONE;
    } catch (TreeWalker.TooDeepException tooDeep) {
      return wholeFilesystem(path).max(new DiskUsage(counter.bytes, counter.inodes));
    } catch (StoppedException stopped) {
      return new DiskUsage(counter.bytes, counter.inodes);
    } catch (IOException unreadable) {
      LOG.warn("path={} event=usage-incomplete error={}", path, unreadable.toString());
    }
    return new DiskUsage(counter.bytes, counter.inodes);
  }

  private static DiskUsage wholeFilesystem(Path path) {
    try {
      FilesystemSpace disk = FilesystemSpace.of(path);
      return new DiskUsage(disk.capacityBytes(), disk.inodes());
    } catch (IOException deleted) {
      return NONE;
    }
  }

  private static final class StoppedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private static final class Counter implements TreeWalker.Visitor {
    private final Predicate<DiskUsage> shouldContinue;
    private long bytes;
    private long inodes;

    Counter(Predicate<DiskUsage> shouldContinue) {
      this.shouldContinue = shouldContinue;
    }

    @Override
    public void visit(RawFileNameBytes name, PathHandle entry) throws StoppedException {
      add(entry.status());
      if (!shouldContinue.test(new DiskUsage(bytes, inodes))) {
        throw new StoppedException();
      }
    }

    /** Each hard link counts for its share of the file, so inodes need not be tracked. */
    void add(FileStatus status) {
      int links = status.isDirectory() ? 1 : Math.max(1, status.links());
      bytes += Math.ceilDiv(status.allocatedBytes(), links);
      inodes++;
    }
  }
}
