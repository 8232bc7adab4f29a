package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.kubelet.files.TreeDeleter;

/** Deletes and inspects directory trees. */
public final class DirectoryTrees {
  private static final int MAX_LAYOUT_DEPTH = 12;

  private DirectoryTrees() {}

  /** Deletes a tree without following links. Fails if anything is mounted in it. */
  public static void delete(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!HostMounts.below(root).isEmpty()) {
      throw new IOException(
          HostMounts.below(root).getFirst() + " is still mounted: nothing was deleted in " + root);
    }
    TreeDeleter.delete(root);
  }

  /** Deletes an empty directory, unless it is a link or a mount point. */
  public static void deleteIfEmpty(Path directory) throws IOException {
    if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        && isEmpty(directory)
        && !HostMounts.isMountPoint(directory)) {
      Files.delete(directory);
    }
  }

  /** Deletes the contents of a directory, except for one subtree at any depth. */
  public static void deleteAllExcept(Path preserved, Path root) throws IOException {
    if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    for (Path child : list(root)) {
      if (!preserved.startsWith(child)) {
        delete(child);
      } else if (!preserved.equals(child)) {
        deleteAllExcept(preserved, child);
      }
    }
  }

  /** Returns whether the tree has anything but directories, which may be node disk mount points. */
  public static boolean containsFile(Path root) throws IOException {
    // Only volumes are nested deeper, and their paths can be too long to open.
    try (Stream<Path> all = Files.walk(root, MAX_LAYOUT_DEPTH)) {
      return all.anyMatch(path ->
          !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
              || path.getNameCount() - root.getNameCount() == MAX_LAYOUT_DEPTH);
    }
  }

  /** Returns the entries of a directory, sorted by name; none if it is not a directory. */
  public static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }

  public static boolean isEmpty(Path directory) throws IOException {
    try (DirectoryStream<Path> content = Files.newDirectoryStream(directory)) {
      return !content.iterator().hasNext();
    }
  }
}
