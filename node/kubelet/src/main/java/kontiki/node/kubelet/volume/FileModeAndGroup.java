package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeWalker;

/** Reads and sets numeric modes and groups, and the setgid bit that Java's portable API lacks. */
final class FileModeAndGroup {
  private static final int SET_GROUP_ID = 02000;

  private FileModeAndGroup() {}

  static void mode(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:mode", mode);
  }

  static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:mode") & 07777;
  }

  /** Returns whether the root has this group and the setgid bit, so that new files inherit it. */
  static boolean isOwnedByGroup(Path root, long group) throws IOException {
    return (int) Files.getAttribute(root, "unix:gid") == group && (mode(root) & SET_GROUP_ID) != 0;
  }

  /** Gives the group ownership and read-write access to a tree. New files inherit the group. */
  static void setGroupRecursively(Path root, long group) throws IOException {
    try (PathHandle top = PathHandle.of(root)) {
      if (top.status().isDirectory()) {
        TreeWalker.walk(top, new GroupChange((int) group));
      } else {
        new GroupChange((int) group).applyGroup(top, 0660);
      }
    }
  }

  private record GroupChange(int gid) implements TreeWalker.Visitor {
    @Override
    public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
      if (!entry.status().isDirectory()) {
        applyGroup(entry, 0660);
      }
    }

    /** A directory is changed last, because its group marks everything below it as done. */
    @Override
    public void leave(PathHandle directory) throws IOException {
      applyGroup(directory, SET_GROUP_ID | 0770);
    }

    private void applyGroup(PathHandle entry, int permissions) throws IOException {
      entry.setGroup(gid);
      if (!entry.status().isLink()) {
        entry.setPermissions(mode(entry.path()) | permissions);
      }
    }
  }
}
