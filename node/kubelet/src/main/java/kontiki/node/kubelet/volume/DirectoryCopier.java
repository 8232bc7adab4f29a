package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.UUID;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.files.TreeWalker;

/**
 * Copies a directory's content, preserving owners, modes, timestamps, extended attributes, symlinks
 * and hard links. A pod may change the source concurrently; deleted files are skipped. Each
 * instance performs one copy, on one thread.
 */
final class DirectoryCopier implements TreeWalker.Visitor {
  /** Holds a hard link to the copy of each multiply linked file, named after the source inode. */
  private final Path hardLinks;

  /** The copy of the directory that is being visited. */
  private PathHandle target;

  private DirectoryCopier(PathHandle target, Path hardLinks) {
    this.target = target;
    this.hardLinks = hardLinks;
  }

  /** Copies into an empty directory that nothing else can access, and syncs all data to disk. */
  static void copyContents(Path source, Path target) throws IOException {
    // Inside the target, because a hard link cannot cross quota projects.
    Path hardLinks = Files.createDirectory(target.resolve(UUID.randomUUID().toString()));
    DirectoryCopier copy = new DirectoryCopier(PathHandle.of(target), hardLinks);
    try (PathHandle root = PathHandle.of(source)) {
      TreeWalker.walk(root, copy);
      TreeDeleter.delete(hardLinks);
      finish(root, target);
    } finally {
      copy.target.close();
    }
  }

  @Override
  public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
    FileStatus status = entry.status();
    if (status.isRegularFile()) {
      copyFile(name, entry);
    } else if (status.isDirectory()) {
      Files.copy(entry.path(), target.entry(name), StandardCopyOption.COPY_ATTRIBUTES);
      moveTo(Objects.requireNonNull(target.child(name)));
    } else {
      copyLinkOrNode(name, entry);
    }
  }

  @Override
  public void leave(PathHandle directory) throws IOException {
    finish(directory, target.path());
    moveTo(target.parent());
  }

  @Override
  public void moved() throws IOException {
    throw new IOException("a directory was moved while it was being copied");
  }

  private void moveTo(PathHandle next) throws IOException {
    PathHandle previous = target;
    target = next;
    previous.close();
  }

  private static void finish(PathHandle directory, Path copy) throws IOException {
    Files.setLastModifiedTime(copy, Files.getLastModifiedTime(directory.path()));
    DurableFiles.sync(copy);
  }

  /** The JDK's copy would open a FIFO or device, and might wait forever. */
  private void copyLinkOrNode(RawFileNameBytes name, PathHandle entry) throws IOException {
    FileStatus status = entry.status();
    if (status.isLink()) {
      target.createLink(name, entry.linkTarget());
    } else {
      target.createNode(name, status.mode(), (long) Files.getAttribute(entry.path(), "unix:rdev"));
    }
    try (PathHandle copy = Objects.requireNonNull(target.child(name))) {
      copy.setOwner(status.uid());
      copy.setGroup(status.gid());
      if (!status.isLink()) {
        copy.setPermissions(status.permissions());
      }
    }
  }

  private void copyFile(RawFileNameBytes name, PathHandle file) throws IOException {
    FileStatus status = file.status();
    Path copy = target.entry(name);
    Path firstCopy = hardLinks.resolve(Long.toString(status.inode()));
    if (status.links() > 1 && Files.exists(firstCopy, LinkOption.NOFOLLOW_LINKS)) {
      Files.createLink(copy, firstCopy);
      return;
    }
    if (status.size() > target.path().toFile().getUsableSpace()) {
      throw new IOException(
          "the node's disk has no space for the %s bytes of %s".formatted(status.size(), name));
    }
    Files.copy(file.path(), copy, StandardCopyOption.COPY_ATTRIBUTES);
    if (status.links() > 1) {
      Files.createLink(firstCopy, copy);
    }
    DurableFiles.sync(copy); // Also fails if the thread is interrupted.
  }
}
