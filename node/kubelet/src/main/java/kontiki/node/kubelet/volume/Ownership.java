package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Permission bits and groups as numbers, also set-group-id, which the portable calls lack. */
final class Ownership {
  private static final int SET_GROUP_ID = 02000;
  private static final int MAX_DEPTH = 256;

  private Ownership() {}

  static void mode(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:mode", mode);
  }

  static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:mode") & 07777;
  }

  static void group(Path path, long group) throws IOException {
    Files.setAttribute(path, "unix:gid", (int) group, LinkOption.NOFOLLOW_LINKS);
  }

  /** Gives a directory the group and the mode of another. */
  static void likewise(Path directory, Path other) throws IOException {
    // The group first: changing it can take set-group-id away.
    Files.setAttribute(directory, "unix:gid", Files.getAttribute(other, "unix:gid"));
    mode(directory, mode(other));
  }

  /** Whether a tree was given to a group: what is made in it inherits that. */
  static boolean isOf(Path root, long group) throws IOException {
    return (int) Files.getAttribute(root, "unix:gid") == group && (mode(root) & SET_GROUP_ID) != 0;
  }

  /** Gives a whole tree to a group, which may read and write it; new files inherit the group. */
  static void giveTreeToGroup(Path root, long group) throws IOException {
    OpenPath.visit(root, held -> give(held, group, 0));
  }

  /** Another pod may change the tree meanwhile: what is held open cannot become a link. */
  private static void give(Path held, long group, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException(
          "directories more than "
              + MAX_DEPTH
              + " deep are given to no group: remove them, or fsGroup");
    }
    BasicFileAttributes found = Files.readAttributes(held, BasicFileAttributes.class);
    if (found.isDirectory()) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(held)) {
        for (Path entry : entries) {
          OpenPath.visit(entry, below -> give(below, group, depth + 1));
        }
      }
    }
    // A directory last, because it tells that all below was given.
    Files.setAttribute(held, "unix:gid", (int) group);
    if (!found.isSymbolicLink()) {
      mode(held, mode(held) | (found.isDirectory() ? SET_GROUP_ID | 0770 : 0660));
    }
  }
}
