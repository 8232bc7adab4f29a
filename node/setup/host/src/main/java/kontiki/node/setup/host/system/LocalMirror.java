package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.FileAttributes;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeWalker;

/**
 * Copies trees within a file system. The contents of the files are first kept by inode number, so
 * that they can be updated whatever was renamed. The tree is built last, with hard links to them.
 * Not thread-safe.
 */
final class LocalMirror implements FileTrees.Mirror {
  private static final String ACTIVITY = "copying the files";

  /**
   * A file that was changed this recently is probably changed again, which wastes a whole clone.
   */
  private static final Duration RECENT = Duration.ofMinutes(1);

  private final Host host;
  private final List<Path> roots;
  private final Path work;
  private final FileCopier.Method method;
  private final Stopwatch created;

  /** The ctime of each inode whose copy is current for as long as it keeps that ctime. */
  private final Map<Long, Instant> current = new HashMap<>();

  private final List<Path> busyClones = new ArrayList<>();

  LocalMirror(Host host, List<Path> roots, Path work, boolean clones) throws IOException {
    this.host = host;
    this.roots = roots;
    this.work = work;
    this.created = Stopwatch.start(host);
    if (clones) {
      method =
          ReflinkUpdater.isSupported(work)
              ? FileCopier.Method.CLONE_CHANGES
              : FileCopier.Method.CLONE;
    } else {
      method = FileCopier.Method.WRITE_CHANGES;
    }
    Files.createDirectory(contents());
    Files.createDirectory(directory());
  }

  private Path contents() {
    return work.resolve("contents");
  }

  @Override
  public Path directory() {
    return work.resolve("tree");
  }

  @Override
  public void prepare(Deadline deadline) throws IOException {
    copyAhead(deadline);
    if (method != FileCopier.Method.WRITE_CHANGES) {
      // Cloning a fragmented file takes long, so catch up with the writes since.
      copyAhead(deadline);
      // A reflink first writes its file's dirty pages.
      host.trees().sync(work, deadline);
    }
  }

  private void copyAhead(Deadline deadline) throws IOException {
    Stopwatch sync = Stopwatch.start(host);
    host.trees().sync(work, deadline);
    // Two threads must not copy the two names of a hard link.
    Set<Long> seen = new HashSet<>();
    copyContents(
        new FileCopier(method, false, deadline),
        deadline,
        status -> {
          if (!seen.add(status.inode())
              || status.changed().equals(current.get(status.inode()))
              || (method.clonesWhole(status.size())
                  && sync.minus(RECENT).fileTimes().contains(status.changed()))) {
            return false;
          }
          // A ctime from after the sync proves nothing: more writes through mmap keep it.
          current.remove(status.inode());
          if (!sync.fileTimes().contains(status.changed())) {
            current.put(status.inode(), status.changed());
          }
          return true;
        });
  }

  @Override
  public void complete(Deadline deadline) throws IOException {
    copyContents(
        new FileCopier(method, true, deadline),
        deadline,
        status -> {
          boolean isChanged =
              !status.changed().equals(current.put(status.inode(), status.changed()));
          if (isChanged
              && method != FileCopier.Method.WRITE_CHANGES
              && status.size() > ReflinkUpdater.MAX_RANGE_BYTES) {
            busyClones.add(contentOf(status));
          }
          return isChanged;
        });
    for (Path root : roots) {
      Path copy = Files.createDirectory(directory().resolve(String.valueOf(root.getFileName())));
      try (PathHandle source = PathHandle.of(root);
          TreeBuilder builder = new TreeBuilder(PathHandle.of(copy), deadline)) {
        TreeWalker.walk(source, builder);
      }
    }
  }

  @Override
  public void unshare(Deadline deadline) throws IOException {
    if (busyClones.isEmpty()) {
      return;
    }
    // Writing changes the mtime, and removes capabilities.
    for (Path file : busyClones) {
      copyAttributes(file, Files.createFile(savedAttributes(file)));
    }
    try (var copier = new FileCopier(FileCopier.Method.UNSHARE, true, deadline)) {
      for (Path file : busyClones) {
        try (PathHandle source = PathHandle.of(file)) {
          copier.start(source, file);
        }
      }
    }
    for (Path file : busyClones) {
      copyAttributes(savedAttributes(file), file);
    }
    host.trees().sync(work, deadline);
  }

  @Override
  public void discardAndDefragment(Deadline deadline) throws IOException {
    if (method != FileCopier.Method.CLONE_CHANGES) {
      return;
    }
    // XFS frees the blocks of a deleted file only later, and they count as shared until then.
    for (Path copy : host.list(contents())) {
      try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
        channel.truncate(0);
      }
    }
    Defragmenter defragmenter = new Defragmenter(work.resolve("range"), deadline);
    TimeRange written = created.fileTimes();
    LocalFileTrees.walk(
        roots,
        (_, entry) -> {
          deadline.check("defragmenting the files");
          if (entry.status().isRegularFile()
              && !entry.status().changed().isBefore(written.from())) {
            try (PathHandle file = entry.openForReading()) {
              defragmenter.defragment(file);
            }
          }
        });
  }

  private static Path savedAttributes(Path file) {
    return file.resolveSibling(file.getFileName() + ".attributes");
  }

  private static void copyAttributes(Path source, Path target) throws IOException {
    try (PathHandle from = PathHandle.of(source);
        PathHandle to = PathHandle.of(target)) {
      FileAttributes.copy(from, to);
    }
  }

  private void copyContents(FileCopier copier, Deadline deadline, Predicate<FileStatus> isWanted)
      throws IOException {
    try (copier) {
      LocalFileTrees.walk(
          roots,
          (_, entry) -> {
            deadline.check(ACTIVITY);
            if (entry.status().isRegularFile() && isWanted.test(entry.status())) {
              copier.start(entry, contentOf(entry.status()));
            }
          });
    }
  }

  private Path contentOf(FileStatus status) {
    return contents().resolve(Long.toString(status.inode()));
  }

  private final class TreeBuilder implements TreeWalker.Visitor, AutoCloseable {
    private final Deadline deadline;

    /** The copy of the directory that is being visited. */
    private PathHandle target;

    TreeBuilder(PathHandle target, Deadline deadline) {
      this.target = target;
      this.deadline = deadline;
    }

    @Override
    public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
      deadline.check(ACTIVITY);
      FileStatus status = entry.status();
      if (status.isDirectory()) {
        Files.createDirectory(target.entry(name));
        enter(Objects.requireNonNull(target.child(name)));
        return;
      }
      if (status.isRegularFile()) {
        Files.createLink(target.entry(name), contentOf(status));
      } else if (status.isLink()) {
        target.createLink(name, entry.linkTarget());
      } else {
        target.createNode(
            name, status.mode(), (long) Files.getAttribute(entry.path(), "unix:rdev"));
      }
      try (PathHandle copy = Objects.requireNonNull(target.child(name))) {
        FileAttributes.copy(entry, copy);
      }
    }

    /** A directory gets its attributes last, or its entries would inherit its default ACL. */
    @Override
    public void leave(PathHandle directory) throws IOException {
      FileAttributes.copy(directory, target);
      enter(target.parent());
    }

    @Override
    public void moved() throws IOException {
      throw new IOException("a directory was moved while it was being copied");
    }

    private void enter(PathHandle next) throws IOException {
      try (PathHandle _ = target) {
        target = next;
      }
    }

    @Override
    public void close() throws IOException {
      target.close();
    }
  }
}
