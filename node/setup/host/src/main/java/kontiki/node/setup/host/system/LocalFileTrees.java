package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.FileAttributes;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeWalker;
import kontiki.node.kubelet.volume.ProjectQuotas;

/** The trees of the host on which this process runs. Stateless. */
record LocalFileTrees(Host host) implements FileTrees {
  @Override
  public Summary summarize(List<Path> roots, TimeRange recent, Deadline deadline)
      throws IOException {
    Summarizer summarizer = new Summarizer(recent, deadline);
    for (Path root : roots) {
      try (PathHandle top = PathHandle.of(root)) {
        summarizer.visit(RawFileNameBytes.of(String.valueOf(root.getFileName())), top);
        if (top.status().isDirectory()) {
          TreeWalker.walk(top, summarizer);
        }
      }
    }
    return summarizer.summary();
  }

  @Override
  public void touchChanged(List<Path> roots, TimeRange recent, Deadline deadline)
      throws IOException {
    walk(
        roots,
        (_, entry) -> {
          deadline.check("marking the changed files");
          if (entry.status().isRegularFile() && recent.contains(entry.status().changed())) {
            FileAttributes.touch(entry);
          }
        });
  }

  static void walk(List<Path> roots, TreeWalker.Visitor visitor) throws IOException {
    for (Path root : roots) {
      try (PathHandle top = PathHandle.of(root)) {
        if (top.status().isDirectory()) {
          TreeWalker.walk(top, visitor);
        } else {
          visitor.visit(RawFileNameBytes.of(String.valueOf(root.getFileName())), top);
        }
      }
    }
  }

  @Override
  public void sync(Path path, Deadline deadline) throws IOException {
    var _ =
        Command.of(List.of("sync", "--file-system", path.toString()))
            .withTimeout(deadline.remaining())
            .runOn(host);
  }

  @Override
  public Space space(Path path) throws IOException {
    FilesystemSpace space = FilesystemSpace.of(path);
    return new Space(
        space.capacityBytes(), space.availableBytes(), space.inodes(), space.inodesFree());
  }

  @Override
  public boolean canClone(Path directory) throws IOException {
    Path source = Files.createTempFile(directory, "clone", "");
    Path copy = source.resolveSibling(source.getFileName() + "-copy");
    try {
      return host.run(Command.of(List.of("cp", "--reflink=always", "" + source, "" + copy)))
              .exitCode()
          == 0;
    } finally {
      Files.delete(source);
      Files.deleteIfExists(copy);
    }
  }

  @Override
  public Mirror mirror(List<Path> roots, Path work) throws IOException {
    return new LocalMirror(host, roots, work, canClone(work));
  }

  @Override
  public void assignQuota(Path directory, String volumeHandle) throws IOException {
    ProjectQuotas.assignProject(directory, volumeHandle);
  }

  @Override
  public void clearQuota(Path volume, String volumeHandle) throws IOException {
    ProjectQuotas.clearLimit(volume, volumeHandle);
  }

  private static final class Summarizer implements TreeWalker.Visitor {
    private final TimeRange recent;
    private final Deadline deadline;
    private final Deque<Integer> pathLengths = new ArrayDeque<>(List.of(-1));
    private long entries;
    private double bytes;
    private long changedEntries;
    private double changedBytes;
    private int longestPath;
    private long fingerprint;

    Summarizer(TimeRange recent, Deadline deadline) {
      this.recent = recent;
      this.deadline = deadline;
    }

    @Override
    public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
      deadline.check("listing the files");
      FileStatus status = entry.status();
      int length = pathLengths.getLast() + 1 + name.bytes().length();
      longestPath = Math.max(longestPath, length);
      if (status.isDirectory()) {
        pathLengths.add(length);
      }
      long size = status.isRegularFile() ? status.size() : 0;
      entries++;
      bytes += size;
      Instant changed = status.changed();
      if (recent.contains(changed)) {
        changedEntries++;
        changedBytes += size;
      }
      fingerprint +=
          mix(mix(mix(mix(status.inode()) + changed.getEpochSecond()) + changed.getNano()) + size);
    }

    @Override
    public void leave(PathHandle directory) {
      pathLengths.removeLast();
    }

    /** The walk skips some entries, so the result must equal no other. */
    @Override
    public void moved() {
      fingerprint += mix(System.nanoTime());
    }

    private static long mix(long value) {
      return new SplittableRandom(value).nextLong();
    }

    /** The sums are doubles, because those of sparse files can overflow a long. */
    Summary summary() {
      return new Summary(
          entries, (long) bytes, changedEntries, (long) changedBytes, longestPath, fingerprint);
    }
  }
}
