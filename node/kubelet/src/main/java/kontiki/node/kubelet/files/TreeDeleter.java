package kontiki.node.kubelet.files;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/**
 * Deletes directory trees of any depth in constant memory, without following symbolic links or
 * entering mounts. A directory deeper than {@link TreeWalker#OPEN_LEVELS} is moved to the top of
 * the tree and deleted from there.
 */
public final class TreeDeleter {
  /** How many times to start over if another process keeps creating files in the tree. */
  private static final int MAX_ATTEMPTS = 10;

  private final PathHandle top;
  private boolean movedUp;
  private boolean incomplete;

  private TreeDeleter(PathHandle top) {
    this.top = top;
  }

  /** Deletes a file or tree, if it exists. No container may be able to change its parents. */
  public static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      try (PathHandle parent =
          PathHandle.of(path.toAbsolutePath().resolveSibling("").toRealPath())) {
        delete(parent, RawFileNameBytes.of(path.getFileName()));
      }
    } else {
      Files.deleteIfExists(path);
    }
  }

  /** Deletes an entry of a directory with everything below it, if it exists. */
  public static void delete(PathHandle parent, RawFileNameBytes name) throws IOException {
    try (PathHandle entry = parent.child(name)) {
      if (entry != null && entry.status().isDirectory()) {
        requireSameMount(parent, name, entry);
        deleteContents(entry);
      }
    }
    Files.deleteIfExists(parent.entry(name));
  }

  /** Deletes everything in a directory. */
  public static void deleteContents(PathHandle directory) throws IOException {
    int attempts = 0;
    while (attempts < MAX_ATTEMPTS) {
      TreeDeleter pass = new TreeDeleter(directory);
      if (!pass.deleteEntries(directory, 0)) {
        return;
      }
      attempts += pass.movedUp && !pass.incomplete ? 0 : 1;
    }
    throw new IOException("cannot empty a directory in which files are still being created");
  }

  /** Returns whether the directory had any entries. */
  private boolean deleteEntries(PathHandle directory, int depth) throws IOException {
    boolean found = false;
    try (DirectoryReader entries = new DirectoryReader(directory)) {
      for (RawFileNameBytes name = entries.next(); name != null; name = entries.next()) {
        found = true;
        deleteEntry(directory, name, depth);
      }
    }
    return found;
  }

  private void deleteEntry(PathHandle directory, RawFileNameBytes name, int depth)
      throws IOException {
    try (PathHandle entry = directory.child(name)) {
      if (entry != null && entry.status().isDirectory()) {
        requireSameMount(top, name, entry);
        if (depth == TreeWalker.OPEN_LEVELS) {
          Path moved = top.entry(RawFileNameBytes.of(UUID.randomUUID().toString()));
          Files.move(directory.entry(name), moved, StandardCopyOption.ATOMIC_MOVE);
          movedUp = true;
          return;
        }
        deleteEntries(entry, depth + 1);
      }
      Files.deleteIfExists(directory.entry(name));
    } catch (DirectoryNotEmptyException refilled) {
      incomplete = true;
    }
  }

  private static void requireSameMount(PathHandle parent, RawFileNameBytes name, PathHandle entry)
      throws IOException {
    if (entry.status().mount() != parent.status().mount()) {
      throw new IOException("cannot delete " + name + ": a file system is mounted on it");
    }
  }
}
