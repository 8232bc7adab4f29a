package kontiki.node.host.teardown;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.node.host.machine.Mounts;
import kontiki.node.kubelet.files.TreeDeleter;

/** Deletes and inspects directory trees. */
public final class Trees {
  private static final int MAX_LAYOUT_DEPTH = 12;

  private Trees() {}

  /** Deletes a tree without following links. Fails if anything is mounted in it. */
  public static void delete(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!Mounts.below(root).isEmpty()) {
      throw new IOException(
          Mounts.below(root).getFirst() + " is still mounted: nothing was deleted in " + root);
    }
    TreeDeleter.delete(root);
  }

  /** Deletes the contents of a directory, except for one subtree at any depth. */
  public static void deleteAround(Path kept, Path root) throws IOException {
    if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (DirectoryStream<Path> content = Files.newDirectoryStream(root)) {
      for (Path each : content) {
        if (!kept.startsWith(each)) {
          delete(each);
        } else if (!kept.equals(each)) {
          deleteAround(kept, each);
        }
      }
    }
  }

  /**
   * Returns whether the tree contains anything but directories, which may be mount points for node
   * disks.
   */
  public static boolean holdsFile(Path root) throws IOException {
    // Only volumes are nested deeper, and their paths can be too long to open.
    try (Stream<Path> all = Files.walk(root, MAX_LAYOUT_DEPTH)) {
      return all.anyMatch(one ->
          !Files.isDirectory(one, LinkOption.NOFOLLOW_LINKS)
              || one.getNameCount() - root.getNameCount() == MAX_LAYOUT_DEPTH);
    }
  }

  public static boolean isEmpty(Path folder) throws IOException {
    try (DirectoryStream<Path> content = Files.newDirectoryStream(folder)) {
      return !content.iterator().hasNext();
    }
  }
}
