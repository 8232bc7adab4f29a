package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Where a kubelet keeps the volumes of the default StorageClass. That is beside its root directory,
 * because common repair advice empties the root directory. The location depends on nothing but that
 * path, so that every process finds the same one, whichever release started the kubelet.
 *
 * @param rootDir the kubelet's root directory
 */
public record VolumeLocation(Path rootDir) {
  /**
   * Returns {@code nodes/NODE/volumes} in a cluster's data directory. For a kubelet that runs by
   * itself, returns a name that {@code /var/lib/kubelet*} does not match.
   */
  public Path outside() {
    int depth = rootDir.getNameCount();
    boolean isInDataDirectory =
        depth >= 3
            && rootDir.endsWith("kubelet")
            && rootDir.getName(depth - 3).toString().equals("nodes");
    return rootDir.resolveSibling(
        isInDataDirectory ? "volumes" : "kontiki-" + rootDir.getFileName() + "-volumes");
  }

  /** Returns the location up to release 1.1.0. After the move, it is a link to the new one. */
  public Path inside() {
    return rootDir.resolve("disks");
  }

  /** Returns the file that exists if {@link #outside} has to be a mount point. */
  public Path mountMarker() {
    return outside().resolveSibling(outside().getFileName() + ".must-be-mounted");
  }

  /**
   * Returns the directory that has the volumes now: {@link #inside} until the kubelet has moved
   * them, or if it cannot. Reads the file system.
   */
  public Path current() {
    try {
      boolean isMoved =
          !Files.exists(inside(), LinkOption.NOFOLLOW_LINKS)
              || isSameDirectory()
              || hasEntries(outside());
      return isMoved ? outside() : inside();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Returns whether both paths exist and are one directory, through a link or a mount. */
  public boolean isSameDirectory() throws IOException {
    return Files.exists(inside())
        && Files.exists(outside())
        && Files.isSameFile(inside(), outside());
  }

  /** Returns whether a directory exists and has more in it than a new file system. */
  public static boolean hasEntries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(directory, entry -> !entry.endsWith("lost+found"))) {
      return entries.iterator().hasNext();
    }
  }
}
