package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;

/** The trees of a {@link MemoryHost}. Not thread-safe. */
public final class MemoryFileTrees implements FileTrees {
  private static final long COPIED_BYTES_PER_MILLI = 2 << 20;

  private final MemoryHost host;
  private final List<MemoryFile> dirty = new ArrayList<>();
  private Space space = new Space(1L << 40, 1L << 39);
  private boolean canClone;

  MemoryFileTrees(MemoryHost host) {
    this.host = host;
  }

  public void setDisk(Space newSpace, boolean hasReflinks) {
    space = newSpace;
    canClone = hasReflinks;
  }

  void markDirty(MemoryFile file) {
    file.isDirty = true;
    dirty.add(file);
  }

  @Override
  public Summary summarize(List<Path> roots, TimeRange recent, Deadline deadline)
      throws IOException {
    host.enter("summarize");
    deadline.check("listing the files");
    Summary all = Summary.EMPTY;
    for (Path root : roots) {
      all = all.plus(summarize(host.require(root), root.getFileName().toString().length(), recent));
    }
    return all;
  }

  private static Summary summarize(MemoryFile file, int pathLength, TimeRange recent) {
    int changed = recent.contains(file.changed) ? 1 : 0;
    long hash =
        new SplittableRandom(file.version().hashCode() * 31L + file.changed.getNano()).nextLong();
    Summary all = new Summary(1, file.size, changed, changed * file.size, pathLength, hash);
    if (file.isDirectory()) {
      for (var child : file.children.entrySet()) {
        all =
            all.plus(summarize(child.getValue(), pathLength + 1 + child.getKey().length(), recent));
      }
    }
    return all;
  }

  @Override
  public void touchChanged(List<Path> roots, TimeRange recent, Deadline deadline)
      throws IOException {
    host.enter("touchChanged");
    for (Path root : roots) {
      touch(host.require(root), recent);
    }
  }

  private void touch(MemoryFile file, TimeRange recent) {
    if (file.isDirectory()) {
      file.children.values().forEach(child -> touch(child, recent));
    } else if (recent.contains(file.changed)) {
      file.changed = host.now();
    }
  }

  @Override
  public void sync(Path path, Deadline deadline) throws IOException {
    host.enter("sync");
    dirty.forEach(file -> file.isDirty = false);
    dirty.clear();
  }

  @Override
  public Space space(Path path) throws IOException {
    host.enter("space");
    return space;
  }

  @Override
  public boolean canClone(Path directory) throws IOException {
    host.enter("canClone");
    return canClone;
  }

  @Override
  public Mirror mirror(List<Path> roots, Path work) {
    return new Mirror() {
      private Stopwatch prepared;

      @Override
      public void prepare(Deadline deadline) throws IOException {
        prepared = Stopwatch.start(host);
        sync(work, deadline);
        copy(summarize(roots, prepared.fileTimes(), deadline).bytes(), deadline);
        host.enter("prepare");
      }

      @Override
      public void complete(Deadline deadline) throws IOException {
        copy(summarize(roots, prepared.fileTimes(), deadline).changedBytes(), deadline);
        for (Path root : roots) {
          copyTree(host.require(root), host.directory(directory()), root.getFileName().toString());
        }
      }

      @Override
      public void unshare(Deadline deadline) {}

      @Override
      public void discardAndDefragment(Deadline deadline) throws IOException {
        host.delete(directory());
      }

      @Override
      public Path directory() {
        return work.resolve("tree");
      }
    };
  }

  private void copy(long bytes, Deadline deadline) throws TimedOutException {
    host.work(Duration.ofMillis(canClone ? 1 : bytes / COPIED_BYTES_PER_MILLI), deadline);
  }

  private void copyTree(MemoryFile file, MemoryFile parent, String name) throws IOException {
    host.enter("copy");
    if (!file.isReadable()) {
      throw new IOException(name + ": input/output error");
    }
    MemoryFile copy = host.entry(parent, name, file.isDirectory());
    copy.content = file.content;
    copy.size = file.size;
    for (String child : file.isDirectory() ? file.names() : List.<String>of()) {
      if (file.child(child) != null) {
        copyTree(file.child(child), copy, child);
      }
    }
  }

  @Override
  public void assignQuota(Path directory, String volumeHandle) throws IOException {
    host.enter("assignQuota");
  }

  @Override
  public void clearQuota(Path volume, String volumeHandle) throws IOException {
    host.enter("clearQuota");
  }
}
